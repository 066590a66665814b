#include "api/schema/model_builder.h"

#include <algorithm>
#include <set>

#include "api/schema/relationships.h"
#include "catalog/authority.h"
#include "catalog/column_masks.h"
#include "functions/text/text_functions.h"
#include "types/type_info.h"

namespace aerolith::api::schema {
namespace {

DataType::Kind kind_of_type(const TypeInfo& type) {
    using Kind = DataType::Kind;
    constexpr std::pair<Oid, Kind> kBuiltIn[] = {
        {type_oid::kBool, Kind::kBoolean},    {type_oid::kInt2, Kind::kInteger},
        {type_oid::kInt4, Kind::kInteger},    {type_oid::kInt8, Kind::kBigInt},
        {type_oid::kFloat4, Kind::kFloat},    {type_oid::kFloat8, Kind::kFloat},
        {type_oid::kNumeric, Kind::kNumeric}, {type_oid::kJson, Kind::kJson},
        {type_oid::kJsonb, Kind::kJson},      {type_oid::kVoid, Kind::kVoid},
        {type_oid::kRecord, Kind::kComposite}};
    for (const auto& [oid, kind] : kBuiltIn)
        if (oid == type.oid) return kind;
    if (type.is_array()) return Kind::kArray;
    if (type.kind == 'e') return Kind::kEnum;
    if (type.kind == 'c') return Kind::kComposite;
    return type.category == 'S' ? Kind::kText : Kind::kOther;
}

bool is_concrete_type(Oid oid) {
    const TypeInfo* type = find_type(oid);
    return type && type->kind != 'p';
}

bool is_callable(const FunctionDescriptor& function) {
    return function.kind == 'f' &&
           std::ranges::all_of(function.parameters, is_concrete_type, &FunctionParameter::type) &&
           (is_concrete_type(function.result) || function.result == type_oid::kVoid ||
            function.result == type_oid::kRecord);
}

/// The functions of extensions are not exposed. PUBLIC may execute them, and some run their argument as SQL.
std::set<Oid> all_extension_members(const Catalog& catalog, Oid oid) {
    std::set<Oid> members;
    const auto database = catalog.databases().find(oid);
    if (database == catalog.databases().end()) return members;
    for (const ExtensionDescriptor& extension : database->second->extensions)
        members.insert(extension.members.begin(), extension.members.end());
    return members;
}

class ModelBuilder {
  public:
    ModelBuilder(const Catalog& catalog, Oid database, Oid role, Model& model)
        : catalog_(catalog),
          access_(catalog, database),
          extension_members_(all_extension_members(catalog, database)),
          role_(role),
          model_(model),
          lineages_(catalog) {}

    Status build(std::span<const std::string> names) {
        for (const std::string& name : names) add_schema(name);
        for (const auto& [oid, relation] : catalog_.relations())
            if (schemas_.contains(relation->schema) && !relation->sequence &&
                !relation->partition_bound)
                TRY(add_table(*relation));
        add_keys_and_relationships(catalog_, tables_);
        for (const auto& [oid, routine] : catalog_.routines()) {
            const FunctionDescriptor& function = routine->descriptor;
            if (!schemas_.contains(function.schema)) continue;
            if (is_callable(function) && !extension_members_.contains(oid)) add_function(function);
            if (function.aggregate) add_media_handler(function);
        }
        return {};
    }

  private:
    void add_schema(const std::string& name) {
        if (model_.find_schema(name)) return;
        Schema& schema = model_.schemas.emplace_back();
        schema.name = name;
        if (const SchemaDescriptor* found = catalog_.find_schema(name)) {
            schema.comment = found->comment;
            model_.bytes += schema.comment.size();
            schemas_[found->oid] = &schema;
        }
    }

    bool may_use(Oid schema) const {
        return access_.on(role_, *catalog_.schema(schema)) & privilege::kUsage;
    }

    /// Sets the fields that tables, functions and user-defined types have in common.
    void describe(auto& object, const ObjectHead& head) const {
        const SchemaDescriptor* schema = catalog_.schema(head.schema);
        object.oid = head.oid;
        object.schema = schema ? schema->name : "pg_catalog";
        object.name = head.name;
        object.comment = head.comment;
        model_.bytes += sizeof object + head.comment.size();
    }

    Oid base_type(Oid oid) const {
        for (TypePtr type; (type = catalog_.types().find(oid)) && type->kind == 'd';)
            oid = type->base.oid;
        return oid;
    }

    const DataType* type(Oid oid) {
        const auto [entry, is_new] = model_.types.try_emplace(oid);
        DataType& result = entry->second;
        if (!is_new) return &result;
        const TypeInfo& base = type_info(base_type(oid));
        result.base = base.oid;
        result.kind = kind_of_type(base);
        result.display = format_type({oid});
        if (base.is_array()) result.element = type(base.element);
        result.is_ordered = result.element ? result.element->is_ordered
                                           : base.compare && base.oid != type_oid::kJson;
        if (const TypePtr defined = catalog_.types().find(base.oid))
            for (const EnumLabel& label : defined->labels) result.labels.push_back(label.name);
        model_.bytes += result.labels.size() * 2 * sizeof(std::string);
        if (oid != base.oid) {
            result.to_json = implicit_cast(oid, type_oid::kJson);
            result.from_json = implicit_cast(type_oid::kJson, oid);
            result.from_text = implicit_cast(type_oid::kText, oid);
        }
        name_type(oid, result);
        result.oid = oid;
        result.underlying = type(base.oid);
        if (result.schema != "pg_catalog") {
            result.is_from_extension = type_info(oid).kind == 'b' && !result.element;
            const SchemaDescriptor* home = catalog_.find_schema(result.schema);
            result.can_use_schema = home && may_use(home->oid);
        }
        return &result;
    }

    FunctionName name_of(const FunctionDescriptor& function) const {
        return {catalog_.schema(function.schema)->name, function.name};
    }

    std::optional<FunctionName> implicit_cast(Oid source, Oid target) const {
        const CastSpec* cast = catalog_.cast(source, target);
        const RoutinePtr routine = cast && static_cast<char>(cast->context) == 'i'
                                       ? catalog_.routines().find(cast->function)
                                       : nullptr;
        return routine ? std::optional(name_of(routine->descriptor)) : std::nullopt;
    }

    void name_type(Oid oid, DataType& result) const {
        if (const TypePtr defined = catalog_.types().find(oid)) return describe(result, *defined);
        const RelationPtr relation = catalog_.relation_of_type(oid);
        if (relation && !result.element) return describe(result, *relation);
        result.name = type_info(oid).name;
        result.schema = result.element ? result.element->schema : "pg_catalog";
    }

    Column column(const ColumnDescriptor& stored) {
        constexpr std::int32_t kLengthOffset =
            4;  // between a string's length and its type modifier
        Column result{.name = stored.name,
                      .comment = stored.comment,
                      .type = type(stored.type.oid),
                      .number = stored.number,
                      .not_null = stored.not_null,
                      .can_select = true};
        model_.bytes += sizeof result + result.comment.size();
        if (result.type->kind == DataType::Kind::kText && stored.type.typmod > kLengthOffset)
            result.max_length = stored.type.typmod - kLengthOffset;
        const TypePtr domain = catalog_.types().find(stored.type.oid);
        result.has_default = stored.default_value || (domain && domain->default_value);
        return result;
    }

    void add_column(const RelationDescriptor& relation, const ColumnDescriptor& stored,
                    Privileges granted, const TracedTable& exposed) {
        Table& table = *exposed.table;
        Column& added = table.columns.emplace_back(column(stored));
        std::uint8_t events = exposed.lineage->custom_events;
        if (const ColumnOrigin& origin = exposed.origin(added); origin.table != kInvalidOid) {
            const RelationPtr base = catalog_.relation(origin.table);
            const ColumnDescriptor& source = base->column(origin.column);
            added.has_default |= source.default_value || source.identity;
            added.is_generated = source.generated || source.identity == 'a';
            added.not_null = source.not_null && exposed.lineage->is_simple &&
                             (!table.is_view || relation.kind == RelationKind::kView);
            const Oid readers[] = {role_, relation.owner};
            const bool is_masked = masked_columns(*base, readers, access_).contains(origin.column);
            added.not_null &= !is_masked;
            added.may_repeat =
                is_masked || (!base->partition_key && !catalog_.children(base->oid).empty());
            events = exposed.lineage->events;
        }
        table.can_select |= added.can_select = granted & privilege::kSelect;
        table.can_insert |= added.can_insert =
            (granted & privilege::kInsert) && (events & TriggerDescriptor::kInsert);
        table.can_update |= added.can_update =
            (granted & privilege::kUpdate) && (events & TriggerDescriptor::kUpdate);
    }

    Status add_table(const RelationDescriptor& relation) {
        Table& table = schemas_.at(relation.schema)->tables[relation.name];
        describe(table, relation);
        table.is_view = relation.has_query();
        const Lineage* lineage = TRY(lineages_.of(relation));
        tables_.push_back({&table, lineage});
        row_types_[relation.row_type] = &table;
        const bool is_usable = may_use(relation.schema);
        const Privileges on_table = access_.on(role_, relation);
        table.can_delete = is_usable && (on_table & privilege::kDelete) &&
                           (lineage->events & TriggerDescriptor::kDelete);
        for (const ColumnDescriptor& stored : relation.columns) {
            if (stored.dropped) continue;
            Privileges granted = on_table;
            if (stored.acl) granted |= access_.on_column(role_, relation, stored.number);
            add_column(relation, stored, is_usable ? granted : Privileges{0}, tables_.back());
        }
        return {};
    }

    Table* table_of(const DataType& row) const {
        const auto found = row_types_.find(row.base);
        return found == row_types_.end() ? nullptr : found->second;
    }

    std::vector<ColumnDescriptor> result_fields(const FunctionDescriptor& function) const {
        const Oid result = base_type(function.result);
        if (type_info(result).kind == 'c') {
            if (const TypePtr composite = catalog_.types().find(result))
                return composite->attributes;
            if (const RelationPtr relation = catalog_.relation_of_type(result))
                return relation->columns;
        }
        std::vector<ColumnDescriptor> fields;
        for (const FunctionParameter& output : function.outputs()) {
            if (output.name.empty() && result != type_oid::kRecord) break;
            const auto number = static_cast<std::int16_t>(fields.size() + 1);
            fields.push_back({number,
                              output.name.empty() ? fmt::format("column{}", number) : output.name,
                              {output.type}});
        }
        return fields;
    }

    void add_media_handler(const FunctionDescriptor& aggregate) {
        const TypePtr result = catalog_.types().find(aggregate.result);
        if (!result || result->name.find('/') == std::string::npos ||
            aggregate.parameters.size() != 1)
            return;
        const Oid row = aggregate.parameters[0].type;
        const Table* table = row_types_.contains(row) ? row_types_.at(row) : nullptr;
        if (table || row == type_oid::kAnyElement)
            schemas_.at(aggregate.schema)
                ->media_handlers.push_back({name_of(aggregate), type(result->oid), table});
    }

    void add_function(const FunctionDescriptor& stored) {
        Function& function =
            schemas_.at(stored.schema)->functions.emplace(stored.name, Function{})->second;
        describe(function, stored);
        for (const FunctionParameter& input : stored.parameters)
            if (input.is_input())
                function.parameters.push_back({input.name, type(input.type),
                                               input.default_value != nullptr, input.mode == 'v'});
        function.result = type(stored.result);
        function.result_table = table_of(*function.result);
        for (const ColumnDescriptor& field : result_fields(stored))
            if (!field.dropped) function.result_columns.push_back(column(field));
        function.returns_set = stored.returns_set;
        function.is_single_row = !stored.returns_set || stored.rows == 1;
        function.is_volatile = stored.volatility == 'v';
        function.can_execute =
            may_use(stored.schema) && access_.require(role_, AclKind::kFunction, stored.oid).ok();
        if (function.parameters.size() != 1) return;
        if (Table* table = table_of(*function.parameters[0].type))
            table->computed.push_back(&function);
    }

    const Catalog& catalog_;
    const AccessChecker access_;
    const std::set<Oid> extension_members_;
    const Oid role_;
    Model& model_;
    Lineages lineages_;
    std::map<Oid, Schema*> schemas_;
    std::map<Oid, Table*> row_types_;
    std::vector<TracedTable> tables_;
};

}  // namespace

Result<ModelPtr> build_model(const Catalog& catalog, Oid database, Oid role,
                             std::span<const std::string> schemas) {
    auto model = std::make_shared<Model>();
    TRY(ModelBuilder(catalog, database, role, *model).build(schemas));
    return ModelPtr(std::move(model));
}

}  // namespace aerolith::api::schema
