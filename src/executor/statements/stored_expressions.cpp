#include "executor/statements/stored_expressions.h"

#include <algorithm>
#include <optional>
#include "catalog/system_domains.h"
#include "executor/statements/authorize.h"
#include "planner/deparse/standard_body.h"

namespace aerolith {
namespace {

std::vector<std::string> column_names(const RelationDescriptor& relation) {
    std::vector<std::string> names;
    names.reserve(relation.columns.size());
    for (const ColumnDescriptor& column : relation.columns) names.push_back(column.name);
    return names;
}

/// What a name leaves in SQL however it is quoted there.
std::string longest_word(std::string_view name) {
    std::string longest, word;
    for (char c : name) {
        if (std::isalnum(static_cast<unsigned char>(c)) || c == '_')
            word += c;
        else
            word.clear();
        if (word.size() > longest.size()) longest = word;
    }
    return longest;
}

/// Prints stored SQL again: bound by the names it was stored under, printed by the new ones.
class Reprinter {
  public:
    /// `old_names`: SQL without any of them stays as it is.
    Reprinter(const Catalog& renamed, const std::vector<std::string>& old_names,
              StatementContext& context)
        : names_{renamed, {}}, context_(context), binding_(context.bind_environment()) {
        for (const std::string& name : old_names) words_.push_back(longest_word(name));
    }

    /// `relation` as it will be. True when something in it reads differently now.
    Result<bool> reprint(RelationDescriptor& relation) {
        bool changed = TRY(reprint_row(relation));
        for (ColumnDescriptor& column : relation.columns) {
            if (!column.dropped && !column.generated)
                changed |=
                    TRY(again(column.default_sql, nullptr, ExprPlace::kDefault, {}, column.type));
        }
        if (!relation.has_query() || !mentions(relation.view_sql)) return changed;
        const std::vector<std::string> columns = column_names(relation);
        std::string sql =
            TRY(print_query(relation.view_sql, &columns, binding_, {names_, format_})).text;
        std::swap(sql, relation.view_sql);
        return changed || sql != relation.view_sql;
    }

    /// What is over the table's own columns: checks, indexes on expressions, partial ones, generated
    /// columns, policies, conditions of triggers.
    Result<bool> reprint_row(RelationDescriptor& relation) {
        const RelationPtr before = context_.catalog().relation(relation.oid);
        const PrintOptions options{names_, format_, false, &relation};
        bool changed = false;
        auto put = [&](std::string& sql, ExprPlace place, Type target = {}) -> Status {
            changed |= TRY(again(sql, before.get(), place, options, target));
            return {};
        };
        for (ConstraintDescriptor& constraint : relation.constraints)
            TRY(put(constraint.check_sql, ExprPlace::kCheck));
        for (IndexDescriptor& index : relation.indexes) {
            for (IndexColumn& column : index.columns)
                TRY(put(column.expression_sql, ExprPlace::kIndex));
            TRY(put(index.predicate_sql, ExprPlace::kIndexPredicate));
        }
        if (relation.partition_key)
            for (IndexColumn& column : relation.partition_key->columns)
                TRY(put(column.expression_sql, ExprPlace::kIndex));
        for (ColumnDescriptor& column : relation.columns) {
            if (column.generated && !column.dropped)
                TRY(put(column.default_sql, ExprPlace::kGenerated, column.type));
        }
        for (PolicyDescriptor& policy : relation.policies) {
            TRY(put(policy.visible_sql, ExprPlace::kPolicy));
            TRY(put(policy.writable_sql, ExprPlace::kPolicy));
        }
        for (TriggerDescriptor& trigger : relation.triggers) {
            if (trigger.when_sql.empty() || !mentions(trigger.when_sql)) continue;
            std::string sql =
                TRY(print_trigger_condition(trigger.when_sql, *before, binding_, options)).text;
            std::swap(sql, trigger.when_sql);
            changed |= sql != trigger.when_sql;
        }
        return changed;
    }

    Status reprint_all() {
        const Catalog& catalog = names_.catalog;
        for (const auto& [oid, current] : catalog.relations()) {
            TRY(context_.eval().check_interrupts());
            RelationDescriptor relation = *current;
            if (TRY(reprint(relation))) TRY(context_.store().put(relation));
        }
        for (const auto& [oid, current] : catalog.routines()) {
            FunctionDescriptor function = current->descriptor;
            bool changed = false;
            for (FunctionParameter& parameter : function.parameters)
                changed |= TRY(again(parameter.default_sql, nullptr, ExprPlace::kDefault, {},
                                     {parameter.type}));
            if (function.has_standard_body && mentions(function.body)) {
                function.body = TRY(stored_body(function, binding_, {names_, format_}));
                changed |= function.body != current->descriptor.body;
            }
            if (changed) TRY(context_.store().put(function));
        }
        for (const auto& [oid, current] : catalog.types()) {
            if (is_system_domain(oid)) continue;
            TypeDescriptor type = *current;
            const RelationDescriptor value = domain_row(type.base);
            bool changed =
                TRY(again(type.default_sql, nullptr, ExprPlace::kDefault, {}, type.base));
            for (DomainCheck& check : type.checks)
                changed |= TRY(again(check.sql, &value, ExprPlace::kCheck, {}));
            if (changed) TRY(context_.store().put(type));
        }
        return context_.catalog_changed();
    }

  private:
    bool mentions(std::string_view sql) const {
        return words_.empty() || std::ranges::any_of(words_, [&](const std::string& word) {
                   return sql.find(word) != std::string_view::npos;
               });
    }
    Result<bool> again(std::string& sql, const RelationDescriptor* table, ExprPlace place,
                       std::optional<PrintOptions> options, Type target = {}) {
        if (sql.empty() || !mentions(sql)) return false;
        std::string printed =
            TRY(print_expression(sql, table, place, binding_,
                                 options ? *options : PrintOptions{names_, format_}, target))
                .text;
        std::swap(printed, sql);
        return printed != sql;
    }

    CatalogNames names_;
    std::vector<std::string> words_;
    StatementContext& context_;
    BindEnvironment binding_;
    FormatSettings format_;
};

/// A new definition needs USAGE on the types that it names.
Result<StoredSql> with_usable_types(StoredSql stored, StatementContext& context) {
    for (const ObjectUse& use : stored.uses)
        if (context.catalog().types().find(use.relation)) TRY(require_usage(use.relation, context));
    return stored;
}

}  // namespace

Result<StoredSql> print_stored(const ast::Expr& expr, const RelationDescriptor* table,
                               ExprPlace place, StatementContext& context, Type target) {
    BindEnvironment binding = context.bind_environment();
    CatalogNames names{context.catalog(), {}};
    FormatSettings format;
    return with_usable_types(
        TRY(print_expression(expr, table, place, binding, {names, format}, target)), context);
}

Result<StoredSql> print_stored(const ast::SelectStatement& query, const RelationDescriptor& view,
                               StatementContext& context) {
    BindEnvironment binding = context.bind_environment();
    CatalogNames names{context.catalog(), {}};
    FormatSettings format;
    std::vector<std::string> columns = column_names(view);
    return with_usable_types(TRY(print_query(query, &columns, binding, {names, format})), context);
}

std::string sequence_default(const RelationDescriptor& sequence, const Catalog& catalog) {
    std::string name =
        quoted_name(catalog.schema(sequence.schema)->name) + "." + quoted_name(sequence.name);
    std::string text = "nextval('";
    for (char c : name) text += c == '\'' ? "''" : std::string(1, c);
    return text + "'::regclass)";
}

Result<std::vector<ObjectUse>> uses_of_policy(const PolicyDescriptor& policy,
                                              const RelationDescriptor& table,
                                              StatementContext& context) {
    BindEnvironment binding = context.bind_environment();
    const CatalogNames names{context.catalog(), {}};
    const FormatSettings format;
    std::set<ObjectUse> uses;
    for (const std::string& sql : {policy.visible_sql, policy.writable_sql})
        if (!sql.empty())
            uses.merge(
                TRY(print_expression(sql, &table, ExprPlace::kPolicy, binding, {names, format}))
                    .uses);
    return std::vector<ObjectUse>(uses.begin(), uses.end());
}

std::vector<Oid> relations_in(const std::set<ObjectUse>& uses) {
    std::vector<Oid> relations;
    for (const ObjectUse& use : uses) {
        if (relations.empty() || relations.back() != use.relation)
            relations.push_back(use.relation);
    }
    return relations;
}

Result<RelationDescriptor> with_stored_sql(const RelationDescriptor& table,
                                           StatementContext& context) {
    RelationDescriptor printed = table;
    Result<bool> reprinted = Reprinter(context.catalog(), {}, context).reprint_row(printed);
    if (reprinted.ok()) return printed;
    // Its position is one in the stored text.
    const Diagnostic& failure = reprinted.error().diagnostic();
    return Error(failure.state, failure.message).detail(failure.detail).hint(failure.hint);
}

Status put_renamed(const RelationDescriptor& changed, StatementContext& context) {
    const RelationPtr before = context.catalog().relation(changed.oid);
    std::vector<std::string> old_names{before->name};
    for (std::size_t i = 0; i < changed.columns.size(); ++i) {
        if (before->columns[i].name != changed.columns[i].name)
            old_names.push_back(before->columns[i].name);
    }
    Catalog renamed = context.catalog();
    renamed.remove_relation(changed.oid);
    renamed.add(std::make_shared<const RelationDescriptor>(changed));
    TRY(context.store().put(changed));
    return Reprinter(renamed, old_names, context).reprint_all();
}

Status put_renamed(const SchemaDescriptor& changed, StatementContext& context) {
    const std::string old_name = context.catalog().schema(changed.oid)->name;
    Catalog renamed = context.catalog();
    renamed.remove_schema(changed.oid);
    renamed.add(std::make_shared<const SchemaDescriptor>(changed));
    TRY(context.store().put(changed));
    return Reprinter(renamed, {old_name}, context).reprint_all();
}

Status reprint_renamed(const Catalog& renamed, const std::string& old_name,
                       StatementContext& context) {
    return Reprinter(renamed, {old_name}, context).reprint_all();
}

Result<bool> names_object(std::string_view sql, const RelationDescriptor* table,
                          const ObjectHead& object, StatementContext& context) {
    const bool has_name = !context.catalog().casts().find(object.oid);
    if (has_name && sql.find(longest_word(object.name)) == std::string_view::npos) return false;
    BindEnvironment binding = context.bind_environment();
    const CatalogNames names{context.catalog(), {}};
    const FormatSettings format;
    const StoredSql stored =
        TRY(print_expression(sql, table, ExprPlace::kOther, binding, {names, format}));
    return stored.uses.contains({object.oid, 0});
}

}  // namespace aerolith
