#include "api/graphql/mapping/catalog_schema.h"

#include <algorithm>

#include "api/graphql/mapping/scalar_types.h"

namespace aerolith::api::graphql {
namespace {

bool are_readable(const schema::Columns& columns) {
    return std::ranges::all_of(columns, &schema::Column::can_select);
}

bool is_readable(const schema::Table& table) {
    return table.can_select && std::ranges::any_of(table.columns, &schema::Column::can_select);
}

/// Returns readable columns that identify a row, or nullptr if the table has none.
const schema::Columns* row_key(const schema::Table& table) {
    const auto is_usable = [](const schema::Column* column) {
        return column->can_select && column->not_null && !column->may_repeat;
    };
    if (table.has_unique_key && std::ranges::all_of(table.primary_key, is_usable))
        return &table.primary_key;
    for (const schema::Columns& key : table.unique_keys)
        if (std::ranges::all_of(key, is_usable)) return &key;
    return nullptr;
}

std::string joined_names(const schema::Columns& columns) {
    std::string joined;
    for (const schema::Column* column : columns)
        joined += (joined.empty() ? "" : "_and_") + column->name;
    return joined;
}

/// Returns the name of the target table, qualified by the foreign key if that is ambiguous.
std::string relationship_name(const schema::Table& table, const schema::Relationship& link) {
    const std::string& target = link.target->name;
    const auto rivals =
        std::ranges::count_if(table.relationships, [&](const schema::Relationship& other) {
            return !other.junction && other.target->name == target;
        });
    if (rivals == 1 && !table.find_column(target)) return target;
    return link.is_referencing ? target + "_by_" + joined_names(link.columns)
                               : target + "_via_" + joined_names(link.target_columns);
}

class SchemaBuilder {
  public:
    explicit SchemaBuilder(CatalogSchema& schema)
        : schema_(schema), types_(schema.types), scalars_(types_) {}

    void build() {
        add_shared_types();
        // Tables take their names before any derived type or field, and the default schema before the others.
        each_table(&SchemaBuilder::name_row_type);
        each_table(&SchemaBuilder::add_row_types);
        each_table(&SchemaBuilder::add_collection);
        each_table(&SchemaBuilder::add_relationships);
        each_table(&SchemaBuilder::add_computed_fields);
        each_table(&SchemaBuilder::add_key_lookups);
        each_table(&SchemaBuilder::add_mutations);
        each_table(&SchemaBuilder::add_subscription);
        for (const schema::Schema& each : schema_.model->schemas)
            for (const auto& [name, function] : each.functions) add_root_function(function);
        if (query().fields.empty())
            query().add({"_empty", types_.ref("String!"),
                         "The role cannot read any table or function.", Source::kTypeName});
    }

  private:
    using Kind = NamedType::Kind;
    struct RowTypes {
        NamedType *row = nullptr, *filter = nullptr, *order = nullptr, *connection = nullptr;
    };

    NamedType& query() { return types_.root(OperationKind::kQuery); }
    NamedType& mutation() { return types_.root(OperationKind::kMutation); }
    NamedType& derived(const schema::Table& table, Kind kind, const char* suffix) {
        return types_.add(kind, rows_[&table].row->name + suffix);
    }
    std::string exposed_name(const auto& object) const {
        return object.schema == schema_.model->schemas.front().name
                   ? object.name
                   : object.schema + '_' + object.name;
    }
    void each_table(void (SchemaBuilder::*step)(const schema::Table&)) {
        for (const schema::Schema& each : schema_.model->schemas)
            for (const auto& [name, table] : each.tables)
                if (table.is_accessible()) (this->*step)(table);
    }
    Field column_input(const schema::Column& column) {
        return {.name = column.name,
                .type = scalars_.type_of(*column.type),
                .description = column.comment,
                .column = &column,
                .is_parameter = true};
    }

    void add_shared_types() {
        NamedType& page = types_.add(Kind::kObject, "PageInfo");
        for (const char* name : {"hasNextPage", "hasPreviousPage"})
            page.add({name, types_.ref("Boolean!")});
        for (const char* name : {"startCursor", "endCursor"})
            page.add({name, types_.ref("String")});
        NamedType& direction =
            types_.add(Kind::kEnum, "OrderDirection", "ASC sorts nulls last, and DESC first.");
        for (const char* name : {"ASC", "DESC", "ASC_NULLS_FIRST", "DESC_NULLS_LAST"})
            direction.add({name});
        NamedType& change = types_.add(Kind::kEnum, "ChangeKind");
        for (const char* name : {"insert", "update", "delete", "reset", "progress"})
            change.add({name});
    }

    void name_row_type(const schema::Table& table) {
        rows_[&table].row = &types_.add(Kind::kObject, exposed_name(table), table.comment);
    }

    void add_row_types(const schema::Table& table) {
        RowTypes& made = rows_[&table];
        made.filter = &derived(table, Kind::kInputObject, "Filter");
        made.filter->add({"and", {made.filter, "[!"}});
        made.filter->add({"or", {made.filter, "[!"}});
        made.filter->add({"not", {made.filter}});
        if (!is_readable(table)) return;
        made.order = &derived(table, Kind::kInputObject, "OrderBy");
        // A column whose name must be escaped does not displace one that has the resulting name.
        for (const bool is_valid : {true, false})
            for (const schema::Column& column : table.columns)
                if (column.can_select && is_valid_name(column.name) == is_valid)
                    add_column(made, column);
        NamedType& edge = derived(table, Kind::kObject, "Edge");
        edge.add({"cursor", types_.ref("String!")});
        edge.add({"node", {made.row, "!"}});
        made.connection = &derived(table, Kind::kObject, "Connection");
        made.connection->is_connection = true;
        made.connection->add({"nodes", {made.row, "![!"}});
        made.connection->add({"edges", {&edge, "![!"}});
        made.connection->add({"pageInfo", types_.ref("PageInfo!")});
        made.connection->add(
            {"totalCount", types_.ref("Int!"), "The number of rows that match the filter."});
    }

    void add_column(RowTypes& made, const schema::Column& column) {
        TypeRef type = scalars_.type_of(*column.type);
        // NOT NULL does not exclude the JSON value null.
        if (column.not_null && column.type->kind != schema::DataType::Kind::kJson)
            type.wrappers.insert(0, 1, '!');
        made.row->add({.name = column.name,
                       .type = type,
                       .description = column.comment,
                       .source = Source::kColumn,
                       .column = &column});
        made.filter->add(
            {.name = column.name, .type = scalars_.filter_of(*column.type), .column = &column});
        if (column.type->is_ordered)
            made.order->add(
                {.name = column.name, .type = types_.ref("OrderDirection"), .column = &column});
    }

    /// Makes `field` return a connection to the rows of its table, and returns its arguments.
    NamedType& make_connection(Field& field) {
        const RowTypes& target = rows_[field.table];
        const TypeRef count = types_.ref("Int"), cursor = types_.ref("String");
        NamedType& arguments = types_.add_arguments(
            {{"filter", {target.filter}}, {"first", count}, {"after", cursor}, {"offset", count}});
        if (!target.order->fields.empty()) arguments.add({"orderBy", {target.order, "[!"}});
        if (!field.function) field.key = row_key(*field.table);
        if (field.key) {
            arguments.add({"last", count});
            arguments.add({"before", cursor});
        }
        field.type = {target.connection, "!"};
        field.arguments = &arguments;
        return arguments;
    }

    void add_collection(const schema::Table& table) {
        if (!is_readable(table)) return;
        Field field{.name = exposed_name(table),
                    .description = table.comment,
                    .source = Source::kTable,
                    .table = &table};
        make_connection(field);
        query().add(std::move(field));
    }

    void add_relationships(const schema::Table& table) {
        if (!is_readable(table)) return;
        for (const schema::Relationship& link : table.relationships) {
            if (link.junction || !is_readable(*link.target) || !are_readable(link.columns) ||
                !are_readable(link.target_columns))
                continue;
            const RowTypes& target = rows_[link.target];
            Field field{.name = relationship_name(table, link),
                        .type = {target.filter},
                        .source = Source::kRelationship,
                        .table = link.target,
                        .relationship = &link};
            rows_[&table].filter->add(field);
            field.type = {target.row};  // nullable, because a policy can hide the row
            if (!link.is_to_one()) make_connection(field);
            rows_[&table].row->add(std::move(field));
        }
    }

    static std::string key_name(const schema::Table& table, const schema::Columns& key) {
        return key == table.primary_key ? "by_pk" : "by_" + joined_names(key);
    }

    void add_key_lookups(const schema::Table& table) {
        if (!is_readable(table)) return;
        for (const schema::Columns& key : table.unique_keys) {
            if (!are_readable(key)) continue;
            NamedType& arguments = types_.add_arguments();
            for (const schema::Column* column : key) {
                Field argument = column_input(*column);
                argument.type.wrappers.insert(0, 1, '!');
                arguments.add(std::move(argument));
            }
            query().add({exposed_name(table) + '_' + key_name(table, key),
                         {rows_[&table].row},
                         "",
                         Source::kByKey,
                         &arguments,
                         &table});
        }
    }

    const NamedType& writable_columns(const schema::Table& table, const char* suffix,
                                      bool schema::Column::*is_allowed) {
        NamedType& input = derived(table, Kind::kInputObject, suffix);
        for (const bool is_valid : {true, false})
            for (const schema::Column& column : table.columns)
                if (column.*is_allowed && !column.is_generated &&
                    is_valid_name(column.name) == is_valid)
                    input.add(column_input(column));
        return input;
    }

    void add_mutations(const schema::Table& table) {
        if (!table.can_insert && !table.can_update && !table.can_delete) return;
        NamedType& result = derived(table, Kind::kObject, "Mutation");
        result.add({"affectedCount", types_.ref("Int!")});
        if (is_readable(table)) result.add({"records", {rows_[&table].row, "![!"}});
        const auto add = [&](const char* verb, Source source, std::vector<Field> arguments) {
            std::erase_if(arguments, [](const Field& argument) {
                return argument.type.named->fields.empty();
            });
            mutation().add({verb + exposed_name(table),
                            {&result, "!"},
                            "",
                            source,
                            &types_.add_arguments(std::move(arguments)),
                            &table});
        };
        const Field filter{"filter", {rows_[&table].filter, "!"}};
        const NamedType& inserted = writable_columns(table, "Insert", &schema::Column::can_insert);
        const NamedType& updated = writable_columns(table, "Update", &schema::Column::can_update);
        NamedType& keys = derived(table, Kind::kEnum, "Key");
        for (const schema::Columns& key : table.unique_keys)
            if (table.can_insert && table.can_update && are_readable(key))
                keys.add({.name = key_name(table, key), .key = &key});
        if (table.can_insert && !inserted.fields.empty())
            add("insert_", Source::kInsert,
                {{"objects", {&inserted, "![!"}},
                 {"upsert", {&keys}, "Updates a row that has the same value of this key."}});
        if (table.can_update && !updated.fields.empty())
            add("update_", Source::kUpdate, {filter, {"set", {&updated, "!"}}});
        if (table.can_delete) add("delete_", Source::kDelete, {filter});
    }

    void add_subscription(const schema::Table& table) {
        if (table.is_view || !is_readable(table)) return;
        const RowTypes& target = rows_[&table];
        NamedType& change = derived(table, Kind::kObject, "Change");
        change.add({"kind", types_.ref("ChangeKind!")});
        change.add({"record", {target.row}, "The new row, or the deleted one."});
        change.add({"previous", {target.row}, "The row before an update."});
        change.add({"cursor", types_.ref("String!"), "Resumes after this event, on any node."});
        const NamedType& arguments =
            types_.add_arguments({{"filter", {target.filter}},
                                  {"after", types_.ref("String")},
                                  {.name = "progress",
                                   .type = types_.ref("Boolean"),
                                   .description = "Also sends events that only renew the cursor.",
                                   .defaults_to_false = true}});
        types_.root(OperationKind::kSubscription)
            .add({exposed_name(table), {&change, "!"}, "", Source::kChanges, &arguments, &table});
    }

    /// Returns the table that describes the rows of `function`, or nullptr if it returns scalars.
    const schema::Table* result_table(const schema::Function& function) {
        if (function.result_table && is_readable(*function.result_table))
            return function.result_table;
        if (function.result_columns.empty()) return nullptr;
        schema::Table& table = schema_.function_results.emplace_back();
        table.schema = function.schema;
        table.name = function.name + "Row";
        table.columns = function.result_columns;
        table.can_select = true;
        for (schema::Column& column : table.columns) {
            column.can_select = true;
            column.not_null = false;
        }
        name_row_type(table);
        add_row_types(table);
        return &table;
    }

    /// Adds a field that calls `function`. Its last arguments correspond to `parameters`.
    void add_function(NamedType& parent, const std::string& name, const schema::Function& function,
                      std::span<const schema::Parameter> parameters) {
        Field field{.name = name,
                    .description = function.comment,
                    .source = Source::kFunction,
                    .table = result_table(function),
                    .function = &function};
        field.type =
            field.table ? TypeRef{rows_[field.table].row} : scalars_.type_of(*function.result);
        if (function.returns_set) field.type.wrappers.insert(0, "![");
        const bool is_paged = function.returns_set && !function.is_volatile;
        NamedType& arguments =
            is_paged && field.table ? make_connection(field) : types_.add_arguments();
        if (is_paged && !field.table) arguments.add({"first", types_.ref("Int")});
        for (std::size_t i = 0; i < parameters.size(); ++i) {
            arguments.add({.name = parameters[i].name.empty() ? fmt::format("arg{}", i + 1)
                                                              : parameters[i].name,
                           .type = scalars_.type_of(*parameters[i].type),
                           .is_parameter = true});
        }
        field.arguments = &arguments;
        parent.add(std::move(field));
    }

    void add_computed_fields(const schema::Table& table) {
        if (!is_readable(table) || !std::ranges::all_of(table.columns, &schema::Column::can_select))
            return;
        for (const schema::Function* function : table.computed)
            if (function->can_execute && !function->is_volatile)
                add_function(*rows_[&table].row, function->name, *function, {});
    }

    void add_root_function(const schema::Function& function) {
        if (!function.can_execute) return;
        if (function.parameters.size() == 1 && !function.is_volatile) {
            const schema::DataType& type = *function.parameters[0].type;
            const schema::Schema* home = schema_.model->find_schema(type.schema);
            if (home && home->find_table(type.name)) return;  // a computed field
        }
        add_function(function.is_volatile ? mutation() : query(), exposed_name(function), function,
                     function.parameters);
    }

    CatalogSchema& schema_;
    TypeSystem& types_;
    ScalarTypes scalars_;
    std::map<const schema::Table*, RowTypes> rows_;
};

}  // namespace

CatalogSchema::CatalogSchema(schema::ModelPtr source) : model(std::move(source)) {
    SchemaBuilder(*this).build();
}

}  // namespace aerolith::api::graphql
