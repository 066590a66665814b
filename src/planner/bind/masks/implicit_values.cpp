#include "planner/bind/masks/implicit_values.h"

#include "catalog/languages.h"
#include "catalog/routine.h"
#include "catalog/trigger_types.h"
#include "functions/misc/planned_calls.h"
#include "functions/registry.h"
#include "parser/plpgsql/plpgsql.h"
#include "planner/bind/change/target.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/table_exprs.h"
#include "planner/bind/stored/stored_trees.h"
#include "planner/logical/null_propagation.h"

namespace aerolith {
namespace {

BindEnvironment for_describing(BindEnvironment environment) {
    environment.purpose = BindPurpose::kDescribe;
    environment.literals = nullptr;
    environment.partitions = nullptr;
    return environment;
}

/// Removes the checks of domain constraints, which either fail or return their argument.
void strip_domain_checks(ExprPtr& value) {
    const ScalarFunction* check = Registry::instance().scalar(kDomainValueFunction);
    rewrite(value, [&](ExprPtr& node) {
        while (node->kind == ExprKind::kFunction && node->call().function == check)
            node = ExprPtr(std::move(node->children[0]));
    });
}

/// random() does not qualify, because setseed() controls it.
bool is_unguessable(const Expr& value) {
    constexpr std::int32_t kMinRandomBytes = 12;
    if (value.kind == ExprKind::kInOut || value.kind == ExprKind::kRelabel)
        return (value.type.oid == type_oid::kText || value.type.oid == type_oid::kVarchar) &&
               value.type.typmod < 0 && is_unguessable(*value.children[0]);
    if (value.kind != ExprKind::kFunction) return false;
    const ScalarFunction& function = *value.call().function;
    if (function.routine && !function.routine->native) return false;
    const std::string_view name = function.signature.name;
    if (value.children.empty())
        return name == "gen_random_uuid" || name == "uuidv4" || name == "uuidv7" ||
               name == "uuid_generate_v4";
    const Expr& first = *value.children[0];
    if (name == "encode" || name == "md5") return is_unguessable(first);
    return name == "gen_random_bytes" && first.is_non_null_constant() &&
           first.value().as<std::int32_t>() >= kMinRandomBytes;
}

/// Finds the fields that a PL/pgSQL trigger function can assign in the row that it returns, on any path.
class AssignedTriggerFields {
  public:
    AssignedTriggerFields(const TriggerDescriptor& trigger, const plpgsql::Function& function)
        : trigger_(trigger) {
        add(function.block);
    }

    bool contains(const std::string& field) const { return has_all_ || fields_.contains(field); }

  private:
    static bool is_row(std::string_view name) { return name == "new" || name == "old"; }

    /// Returns the text in lower case, without white space.
    static std::string normalized(const plpgsql::Sql& sql) {
        std::string text;
        for (const unsigned char byte : sql.text)
            if (!std::isspace(byte)) text += static_cast<char>(std::tolower(byte));
        return text;
    }

    /// Visits the nested statements and the assignment targets of any node of the syntax tree.
    template <class Node>
    void add([[maybe_unused]] const Node& node) {
        if constexpr (requires { node.declarations; }) add(node.declarations);
        if constexpr (requires { node.body; }) add(node.body);
        if constexpr (requires { node.handlers; }) add(node.handlers);
        if constexpr (requires { node.branches; }) add(node.branches);
        if constexpr (requires { node.otherwise; }) add(node.otherwise);
        if constexpr (requires { node.items; }) add(node.items);
        if constexpr (requires { node.target; }) add(node.target);
        if constexpr (requires { node.targets; }) add(node.targets);
        if constexpr (requires { node.into; }) add(node.into);
        if constexpr (requires { node.cursor; }) add(node.cursor);
    }
    template <class Node>
    void add(const std::vector<Node>& nodes) {
        for (const Node& node : nodes) add(node);
    }
    void add(const std::optional<plpgsql::Body>& body) {
        if (body) add(*body);
    }
    void add(const plpgsql::Statement& statement) {
        std::visit([this](const auto& node) { this->add(node); }, statement.what);
    }
    void add(const plpgsql::Declaration& variable) {
        has_all_ |= is_row(variable.name) || std::ranges::any_of(variable.alias_of, is_row);
    }
    /// The function's name can qualify the row.
    void add(const plpgsql::Target& target) {
        for (std::size_t i = 0; i < target.name.size(); ++i) {
            if (!is_row(target.name[i])) continue;
            if (i + 1 < target.name.size())
                fields_.insert(target.name[i + 1]);
            else
                has_all_ = true;
        }
    }
    /// CALL assigns its output arguments.
    void add(const plpgsql::Execute& statement) {
        add(statement.into);
        has_all_ |= normalized(statement.query.text).starts_with("call");
    }
    void add(const plpgsql::Return& statement) {
        const std::string value = normalized(statement.value);
        if (is_row(value) || value == "null" || value == "coalesce(new,old)") return;
        // The form of the extensions moddatetime and insert_username.
        const bool sets_argument =
            value.starts_with("jsonb_populate_record(new,jsonb_build_object(tg_argv[0],") &&
            (value.ends_with(",now()))") || value.ends_with(",current_user))")) &&
            std::ranges::count(value, ',') == 2;
        if (sets_argument && !trigger_.arguments.empty())
            fields_.insert(trigger_.arguments[0]);
        else
            has_all_ = true;
    }

    const TriggerDescriptor& trigger_;
    std::set<std::string> fields_;
    bool has_all_ = false;
};

}  // namespace

DefaultValue classify_default(const ColumnDescriptor& column, const BindEnvironment& environment) {
    if (!has_declared_default(column, environment.catalog)) return DefaultValue::kNull;
    BindEnvironment describing = for_describing(environment);
    ParameterTypes parameters({}, false);
    BindContext context(describing, parameters);
    // An assignment to varchar(n) does not truncate, so the length limit is irrelevant.
    ColumnDescriptor unlimited = column;
    if (column.type.oid == type_oid::kVarchar) unlimited.type = {type_oid::kText};
    Result<ExprPtr> value = bind_default(context, unlimited);
    if (!value.ok()) return DefaultValue::kGuessable;
    strip_domain_checks(*value);
    if (becomes_null(**value, {})) return DefaultValue::kNull;
    return is_unguessable(**value) ? DefaultValue::kRandom : DefaultValue::kGuessable;
}

bool InsertedNulls::contains(std::int16_t number) const {
    const ColumnDescriptor& column = table_.column(number);
    return column.generated ? satisfy(becomes_null, *column.default_value)
                            : !supplied_.contains(column.name);
}

bool InsertedNulls::avoid_conflicts(const IndexDescriptor& index) const {
    const auto is_null = [&](const IndexColumn& part) {
        return part.number != 0 ? contains(part.number) : satisfy(becomes_null, *part.expression);
    };
    return (!index.nulls_not_distinct && std::ranges::any_of(index.columns, is_null)) ||
           (index.predicate && satisfy(rejects_nulls, *index.predicate));
}

bool InsertedNulls::satisfy(NullTest& test, const BoundTree& tree) const {
    BindEnvironment describing = for_describing(environment_);
    ParameterTypes parameters({}, false);
    BindContext context(describing, parameters);
    const std::vector<ScanColumn> row = row_columns(context, table_);
    Result<ExprPtr> value = bind_stored(context, tree, &table_, row);
    if (!value.ok()) return false;
    strip_domain_checks(*value);
    std::set<ColumnId> read, nulls;
    collect_columns(**value, read);
    // The recursion ends because a generated column cannot read another.
    for (const ScanColumn& column : row)
        if (column.number > 0 && read.contains(column.id) && contains(column.number))
            nulls.insert(column.id);
    return test(**value, nulls);
}

std::set<std::string> columns_set_by(const TriggerDescriptor& trigger,
                                     const RelationDescriptor& table, const Catalog& catalog) {
    const RoutinePtr routine = catalog.routines().find(trigger.function);
    std::optional<AssignedTriggerFields> fields;
    if (routine && language_of(routine->descriptor).oid == kPlpgsqlLanguage)
        if (const auto function = parse_plpgsql(routine->descriptor.body); function.ok())
            fields.emplace(trigger, *function);
    const auto is_set = [&](const std::string& name) {
        if (routine) return !fields || fields->contains(name);
        if (trigger.function == kDocumentVersionTrigger)
            return name == "version" || name == "updated_at";
        // The other built-in functions set at most the column that their first argument names.
        return !trigger.arguments.empty() && name == trigger.arguments[0];
    };
    std::set<std::string> names;
    for (const ColumnDescriptor& column : table.columns)
        if (!column.dropped && !column.generated && is_set(column.name)) names.insert(column.name);
    return names;
}

}  // namespace aerolith
