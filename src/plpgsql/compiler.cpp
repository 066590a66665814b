#include "plpgsql/compiler.h"

#include "ddl/errors.h"
#include "functions/text/text_functions.h"
#include "parser/parser.h"
#include "types/type_info.h"
#include "types/type_parts.h"

namespace aerolith::plpgsql {

void Compiler::fail(Error error, int position) {
    throw CompileFailure{std::move(error).at(position)};
}

Scope& Compiler::open_scope(std::string label) {
    program_.scopes.push_back(std::make_unique<Scope>());
    Scope& opened = *program_.scopes.back();
    opened.outer = scope_;
    opened.label = std::move(label);
    scope_ = &opened;
    return opened;
}

std::uint32_t Compiler::declare_argument(const std::string& name, Type type, std::uint32_t slot) {
    const TypeInfo* info = find_type(base_type(type).oid);
    // A record's fields are stored in the slots of its Shape.
    if (type.oid == type_oid::kRecord || (info && info->kind == 'c')) return declare(name, type);
    const std::uint32_t slots = std::exchange(program_.slots, slot);
    const std::uint32_t number = declare(name, type);
    program_.slots = std::max(slots, program_.slots);
    return number;
}

std::uint32_t Compiler::declare(const std::string& name, Type type) {
    const auto number = static_cast<std::uint32_t>(program_.variables.size());
    Variable& variable = program_.variables.emplace_back();
    variable.name = name;
    variable.type = type;
    const TypeInfo* info = find_type(base_type(type).oid);
    variable.is_record = type.oid == type_oid::kRecord || (info && info->kind == 'c');
    if (!variable.is_record)
        variable.slot = program_.slots++;
    else if (type.oid != type_oid::kRecord)
        program_.shape_of(number, row_type_fields(*info));
    const_cast<Scope*>(scope_)->variables[name] = number;
    return number;
}

const std::uint32_t* Compiler::find(const std::vector<std::string>& name) const {
    for (const Scope* scope = scope_; scope; scope = scope->outer) {
        const bool labelled = name.size() > 1 && scope->label == name[0];
        for (std::size_t at : {std::size_t{0}, std::size_t{labelled}}) {
            if (auto found = scope->variables.find(name[at]); found != scope->variables.end())
                return &found->second;
        }
    }
    return nullptr;
}

const std::uint32_t* Compiler::find_parameter(std::string_view name) const {
    for (std::size_t i = 0; name.starts_with('$') && i < program_.parameters.size(); ++i)
        if (name.substr(1) == std::to_string(i + 1)) return &program_.parameters[i];
    return nullptr;
}

Steps Compiler::steps(const Body& body) {
    Steps made;
    for (const Statement& statement : body)
        if (StepPtr one = step(statement)) made.push_back(std::move(one));
    return made;
}

StepPtr Compiler::step(const Statement& statement) {
    const auto make = [&]<class What>(const What& what) -> StepPtr {
        if constexpr (std::is_same_v<What, Nothing>)
            return nullptr;
        else
            return make_step(statement, what, *this);
    };
    return std::visit(make, statement.what);
}

void Compiler::check(const std::string& text, int position, int prefix) {
    if (!checks) return;
    auto parsed = Parser().parse(text);
    if (parsed.ok()) return;
    Error failure = parsed.take_error();
    const int at = std::exchange(failure.diagnostic().position, -1);
    fail(std::move(failure), at < 0 ? position : position + std::max(0, at - prefix));
}

SqlPtr Compiler::expression(const Sql& sql, Type wanted) {
    if (sql.empty()) return nullptr;
    const std::string text = "SELECT " + sql.text;
    check(text, sql.position, 7);
    return std::make_unique<EmbeddedSql>(text, *scope_, wanted, true);
}

SqlPtr Compiler::query(const std::string& text, Type wanted) {
    return std::make_unique<EmbeddedSql>(text, *scope_, wanted);
}

SqlPtr Compiler::query(StoredTree statement) {
    return std::make_unique<EmbeddedSql>(std::move(statement), *scope_);
}

std::vector<SqlPtr> Compiler::expressions(const std::vector<Sql>& list) {
    std::vector<SqlPtr> made;
    made.reserve(list.size());
    for (const Sql& sql : list) made.push_back(expression(sql));
    return made;
}

QueryText Compiler::query_text(const Query& query) {
    QueryText made;
    made.is_dynamic = query.is_dynamic;
    if (query.is_dynamic) {
        made.sql = expression(query.text, {type_oid::kText});
        made.arguments = expressions(query.arguments);
    } else {
        check(query.text.text, query.text.position, 0);
        made.sql = this->query(query.text.text);
    }
    return made;
}

Place Compiler::place(const Target& target, bool is_assigned) {
    std::string full;
    for (const std::string& part : target.name) full += (full.empty() ? "" : ".") + part;
    Place place;
    std::size_t used = 0;
    if (const std::uint32_t* parameter = find_parameter(target.name[0])) {
        place.variable = *parameter;
        used = 1;
    }
    for (const Scope* scope = scope_; scope && used == 0; scope = scope->outer) {
        if (auto found = scope->variables.find(target.name[0]); found != scope->variables.end()) {
            place.variable = found->second;
            used = 1;
        } else if (target.name.size() > 1 && scope->label == target.name[0]) {
            if (found = scope->variables.find(target.name[1]); found != scope->variables.end()) {
                place.variable = found->second;
                used = 2;
            }
        }
    }
    const bool is_record = used > 0 && program_.variables[place.variable].is_record;
    if (used == 0 || (target.name.size() > used && !is_record))
        fail(error(SqlState::kSyntaxError, "\"{}\" is not a known variable", full),
             target.position);
    if (target.name.size() > used) place.field = target.name[used++];
    if (const Variable& variable = program_.variables[place.variable];
        is_assigned && variable.is_constant)
        fail(error(SqlState::kErrorInAssignment, "variable \"{}\" is declared CONSTANT",
                   variable.name),
             target.position);
    const bool is_deeper = target.name.size() > used;
    if (!is_deeper && target.part.empty()) return place;
    for (const Sql& subscript : is_deeper ? std::vector<Sql>() : target.subscripts)
        place.subscripts.push_back(expression(subscript));
    std::string text;
    for (std::size_t i = 0; i < target.name.size(); ++i) {
        if (i > 0 && i != used) text += '.';
        if (i == used) text += ").";
        text +=
            i == 0 && find_parameter(target.name[0]) ? target.name[i] : quoted_name(target.name[i]);
    }
    text = "(" + text + (is_deeper ? "" : ")") + target.part.text;
    check("SELECT " + text, target.position, 8);
    open_scope("");
    place.given = declare("__given__", {type_oid::kRecord});
    place.part = query("SELECT " + text);
    place.changed = query("SELECT pg_catalog.aerolith_assign_part(" + text + ", \"__given__\".v)");
    close_scope();
    return place;
}

Places Compiler::places(const std::vector<Target>& targets) {
    Places all;
    for (const Target& target : targets) all.places.push_back(place(target));
    if (all.places.empty()) return all;
    auto is_record = [&](const Place& one) {
        return one.field.empty() && program_.variables[one.variable].is_record;
    };
    all.is_record = all.places.size() == 1 && is_record(all.places[0]);
    if (!all.is_record && std::ranges::any_of(all.places, is_record))
        fail(Error(SqlState::kSyntaxError,
                   "record variable cannot be part of multiple-item INTO list"),
             targets.front().position);
    return all;
}

/// Resolves a type such as integer, numeric(8,2)[], t, t%ROWTYPE, t.a%TYPE or x%TYPE.
Result<Type> Compiler::type(const Sql& text) {
    const std::size_t percent = text.text.rfind('%');
    auto parse = [&](std::string_view name) -> Result<std::shared_ptr<const ast::TypeName>> {
        return Parser().parse_type_name(name);
    };
    BindEnvironment environment = sql_.bind_environment();
    ParameterTypes parameters;
    Binder binder(environment, parameters);
    if (percent == std::string::npos) {
        const auto name = TRY(parse(text.text));
        return binder.bind_type_name(*name);
    }
    std::string suffix = with_ascii_lower(text.text.substr(percent + 1));
    const bool is_array = suffix.ends_with(']') || suffix.ends_with("array");
    suffix = suffix.substr(0, suffix.find_first_of(" \t\n["));
    std::string_view before = std::string_view(text.text).substr(0, percent);
    while (before.ends_with(' ')) before.remove_suffix(1);
    if (before.starts_with('$') && suffix == "type" && !is_array) {
        const std::uint32_t* parameter = find_parameter(before);
        if (!parameter) parameter = find({std::string(before)});
        if (parameter) return program_.variables[*parameter].type;
    }
    const auto name = TRY(parse(before));
    const auto with_brackets = [&](Type type) {
        return is_array && !type_info(type.oid).is_array()
                   ? Type{type_info(type.oid).array, type.typmod}
                   : type;
    };
    if (suffix == "rowtype") return with_brackets(TRY(binder.bind_type_name(*name)));
    std::vector<std::string> parts(name->name.parts.begin(), name->name.parts.end());
    Type found;
    if (const std::uint32_t* variable = find(parts)) {
        found = program_.variables[*variable].type;
    } else {
        if (parts.size() < 2)
            return error(SqlState::kSyntaxError, "variable \"{}\" does not exist", parts[0]);
        ast::ObjectName relation = name->name;
        relation.parts = relation.parts.first(relation.parts.size() - 1);
        ast::RelationName table;
        table.name = relation.parts.back();
        if (relation.parts.size() > 1) table.schema = relation.parts[relation.parts.size() - 2];
        const RelationPtr owner = TRY(binder.describe_relation(table));
        const ColumnDescriptor* column = owner->find_column(parts.back());
        if (!column) return undefined_column(parts.back(), owner->name);
        found = column->type;
    }
    return with_brackets(found);
}

}  // namespace aerolith::plpgsql
