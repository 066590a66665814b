#include "api/graphql/sql/mutation.h"

#include <algorithm>

#include "api/graphql/sql/filter.h"

namespace aerolith::api::graphql {
namespace {

const NamedType& argument_type(const SelectedField& selected, std::string_view name) {
    return *selected.field->arguments->find(name)->type.named;
}

Sql upsert_clause(const schema::Columns& key, const std::set<const Field*>& inputs) {
    Sql target, assignments;
    const auto assign = [&](const schema::Column& column) {
        assignments.separate(", ").name(column.name).add(" = excluded.").name(column.name);
    };
    for (const schema::Column* column : key) target.separate(", ").name(column->name);
    for (const Field* input : inputs)
        if (std::ranges::count(key, input->column) == 0) assign(*input->column);
    if (assignments.empty()) assign(*key[0]);  // DO NOTHING would not return the row
    return compose(" ON CONFLICT ({}) DO UPDATE SET {}", target, assignments);
}

Result<Sql> insert_statement(const SelectedField& selected, const Sql& target) {
    constexpr std::size_t kMaxCells = 250'000;
    const NamedType& type = argument_type(selected, "objects");
    const std::vector<Value>& objects = selected.arguments.find("objects")->items;
    const Value* upsert = selected.arguments.non_null("upsert");
    std::set<const Field*> inputs;
    for (const Value& object : objects)
        for (const Value& member : object.items) inputs.insert(type.find(member.name));
    if (inputs.empty()) inputs.insert(&type.fields[0]);
    if (inputs.size() * objects.size() > kMaxCells)
        return error(SqlState::kStatementTooComplex,
                     "The insert has more than {} values and defaults.", kMaxCells);
    Sql columns, rows;
    for (const Field* input : inputs) columns.separate(", ").name(input->column->name);
    for (const Value& object : objects) {
        // Otherwise an omitted field would reset the column of an existing row to its default.
        if (upsert && object.items.size() != inputs.size())
            return Error(SqlState::kInvalidParameterValue,
                         "All objects of an upsert must have the same fields.")
                .at(object.position);
        Sql row;
        for (const Field* input : inputs) {
            const Value* value = object.find(input->name);
            row.separate(", ").add(value ? parameter_of(*value) : Sql("DEFAULT"));
        }
        rows.separate(", ").add(compose("({})", row));
    }
    Sql statement = compose("INSERT INTO {} ({}) VALUES {}", target, columns, rows);
    if (upsert)
        statement.add(
            upsert_clause(*argument_type(selected, "upsert").find(upsert->text)->key, inputs));
    return statement;
}

Result<Sql> write_statement(const SelectedField& selected, RowScope rows, ScopeFactory& scopes) {
    const Sql target = compose("{} AS {}", qualified(*rows.table), rows.alias);
    if (selected.field->source == Source::kInsert) return insert_statement(selected, target);
    const Sql condition = TRY(filter_condition(selected, rows, scopes));
    if (selected.field->source == Source::kDelete)
        return compose("DELETE FROM {} WHERE {}", target, condition);
    const Value& changes = *selected.arguments.find("set");
    if (changes.items.empty())
        return Error(SqlState::kInvalidParameterValue, "Argument \"set\" cannot be empty.")
            .at(changes.position);
    Sql assignments;
    for (const Value& change : changes.items)
        assignments.separate(", ")
            .name(argument_type(selected, "set").find(change.name)->column->name)
            .add(" = ")
            .add(parameter_of(change));
    return compose("UPDATE {} SET {} WHERE {}", target, assignments, condition);
}

/// Returns the statement that computes the tuples of `rows` from the variable kWrittenRows.
Sql read_written_rows(const RowScope& rows, bool is_list) {
    Sql columns;
    std::int64_t position = 0;
    for (const schema::Column* column : rows.used_columns)
        columns.separate(", ").add(compose("(w.fields ->> {})::{} AS {}", Sql().number(position++),
                                           qualified(*column->type), Sql().name(column->name)));
    const Sql query = compose(
        "{}(SELECT {} FROM pg_catalog.jsonb_array_elements({}) WITH ORDINALITY w(fields, n), "
        "LATERAL (SELECT {}) {} ORDER BY w.n)",
        is_list ? Sql("ARRAY") : Sql(), tuple_of(rows.values),
        parameter_of({Value::Kind::kVariable, std::string(kWrittenRows)}), columns, rows.alias);
    return compose("SELECT {}", tuple_of({&query, 1}));
}

}  // namespace

Result<MutationStep> compile_mutation(const SelectedField& selected, SelectionCompiler& compiler) {
    const Field& field = *selected.field;
    MutationStep step;
    RowScope root;
    if (!field.table) {
        TRY(compiler.add_fields({&selected, 1}, root));
        if (!root.values.empty()) step.read = compose("SELECT {}", tuple_of(root.values));
        return step;
    }
    const std::uint64_t cost_before = compiler.scopes().cost();
    RowScope rows = TRY(compiler.scopes().open(root, field.table, 1, selected.arguments.position));
    for (const SelectedField& holder :
         field.function ? std::span(&selected, 1) : std::span(selected.children))
        TRY(compiler.add_fields(holder.children, rows));
    step.cost_per_row = compiler.scopes().cost() - cost_before;
    if (field.function || selected.selects("records"))
        step.read = read_written_rows(rows, !field.function || field.function->returns_set);

    Sql returned;
    for (const schema::Column* column : rows.used_columns)
        returned.separate(", ").add(rows.alias).add(".").name(column->name);
    if (returned.empty()) returned.add("true");
    if (field.function) {
        Sql condition;
        const Sql source = TRY(row_source(selected, root, rows, condition));
        step.write = compose("SELECT {} FROM {}{}", returned, source, clause(" WHERE ", condition));
    } else if (field.source != Source::kInsert ||
               !selected.arguments.find("objects")->items.empty()) {
        step.write = TRY(write_statement(selected, rows, compiler.scopes()));
        if (!step.read.empty()) step.write.add(" RETURNING ").add(returned);
    }
    return step;
}

}  // namespace aerolith::api::graphql
