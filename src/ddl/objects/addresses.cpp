#include "ddl/objects/addresses.h"

#include "catalog/built_in_access.h"
#include "catalog/languages.h"
#include "catalog/table_objects.h"
#include "catalog/toast_tables.h"
#include "ddl/catalog/comments.h"
#include "ddl/names.h"
#include "planner/deparse/catalog_names.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// Returns the address of an object that its name identifies without a schema.
ObjectAddress global_address(Oid catalog, Oid oid, std::string type, const std::string& name) {
    return {catalog, oid, 0, std::move(type), "", name, quoted_name(name), {name}};
}

class AddressList {
  public:
    explicit AddressList(const Catalog& catalog) : catalog_(catalog), names_{catalog, {}} {}

    void add(const SchemaDescriptor& schema) {
        all.emplace_back(global_address(kSchemaClass, schema.oid, "schema", schema.name)).comment =
            schema.comment;
    }

    void add(const RelationDescriptor& relation) {
        const ObjectAddress whole =
            in_schema(kRelationClass, relation, std::string(relation_kind_name(relation.kind)));
        all.push_back(whole);
        if (relation.row_type != kInvalidOid) {
            add_type_part(relation.row_type);
            add_type_part(relation.row_array);
        }
        for (const ColumnDescriptor& column : relation.columns) {
            if (column.dropped) continue;
            ObjectAddress& part = add_part(kRelationClass, relation.oid, whole.type + " column",
                                           column.name, column.comment);
            part.column = column.number;
            part.identity = whole.identity + "." + quoted_name(column.name);
            if (!column.default_value || column.identity) continue;
            const std::string identity = "for " + part.identity;
            add_part(kDefaultClass, column.default_oid, "default value", column.name, "").identity =
                identity;
        }
        for (const ConstraintDescriptor& each : relation.constraints)
            add_part(kConstraintClass, each.oid, "table constraint", each.name, each.comment);
        for (const IndexDescriptor& index : relation.indexes) {
            ObjectHead head{index.oid, relation.schema, index.name, kInvalidOid, {}, index.comment};
            all.emplace_back(in_schema(kRelationClass, head, "index")).is_part = true;
        }
        for_each_table_object(relation, [&](const auto& each) {
            ObjectAddress& part = add_part(each.kCatalog, each.oid, std::string(each.kWords),
                                           each.name, each.comment);
            if (each.kCatalog == RuleDescriptor::kCatalog) part.schema.clear();  // as in PostgreSQL
        });
    }

    void add(const FunctionDescriptor& function) {
        add_with_arguments(in_schema(function.kCatalog, function,
                                     function.kind == 'a'   ? "aggregate"
                                     : function.kind == 'p' ? "procedure"
                                                            : "function"),
                           function.input_types());
    }
    void add(const OperatorDescriptor& op) {
        ObjectAddress address = in_schema(op.kCatalog, op, "operator");
        address.identity = quoted_name(address.schema) + "." + op.name;
        add_with_arguments(std::move(address), {op.left, op.right});
    }
    void add(const TypeDescriptor& type) {
        ObjectAddress& whole = all.emplace_back(in_schema(type.kCatalog, type, "type"));
        whole.names = {whole.identity};
        add_type_part(type.array);
        for (const DomainCheck& check : type.checks) {
            ObjectAddress& part = add_part(kConstraintClass, check.oid, "domain constraint",
                                           check.name, check.comment);
            part.names.pop_back();
            part.arguments = {check.name};
        }
    }
    void add(const CastDescriptor& cast) {
        const std::string source = type_name(cast.spec.source),
                          target = type_name(cast.spec.target);
        add_unnamed(cast, "cast", fmt::format("({} AS {})", source, target), source, target)
            .comment = cast.comment;
    }
    void add(const TransformDescriptor& transform) {
        const std::string type = type_name(transform.type),
                          language = language_name(transform.language, catalog_);
        add_unnamed(transform, "transform", fmt::format("for {} on language {}", type, language),
                    type, language)
            .comment = transform.comment;
    }
    void add(const EventTriggerDescriptor&) {}
    void add(const UserMappingDescriptor& mapping) {
        const RoleDescriptor* role = catalog_.role(mapping.owner);
        const std::string
            user = role ? role->name : "public",
            server = catalog_.objects<ForeignServerDescriptor>().find(mapping.server)->name;
        add_unnamed(mapping, mapping.kWords,
                    fmt::format("{} on server {}", quoted_name(user), server), user, server);
    }
    void add(const PublicationTableDescriptor& entry) {
        const std::string publication =
            catalog_.objects<PublicationDescriptor>().find(entry.publication)->name;
        const RelationPtr table = catalog_.relation(entry.table);
        add_unnamed(entry, entry.kWords,
                    names_.relation(entry.table) + " in publication " + publication, table->name,
                    publication);
        all.back().names.insert(all.back().names.begin(), catalog_.schema(table->schema)->name);
    }
    void add(const PublicationSchemaDescriptor& entry) {
        const std::string
            publication = catalog_.objects<PublicationDescriptor>().find(entry.publication)->name,
            schema = catalog_.schema(entry.published)->name;
        add_unnamed(entry, entry.kWords, schema + " in publication " + publication, schema,
                    publication);
    }
    void add(const ObjectDescriptor auto& object) {
        ObjectAddress& address =
            all.emplace_back(in_schema(object.kCatalog, object, std::string(object.kWords)));
        if constexpr (requires { object.method; }) {
            address.identity += " USING " + object.method;
            address.names.insert(address.names.begin(), object.method);
        }
        if (object.schema != kInvalidOid) return;
        address.identity = quoted_name(object.name);
        address.names = {object.name};
    }

    void add_toast(const RelationDescriptor& toast) {
        const IndexDescriptor& index = toast.indexes.front();
        all.push_back(in_schema(kRelationClass, toast, "toast table"));
        all.push_back(in_schema(
            kRelationClass, {index.oid, kToastSchema, index.name, kInvalidOid, {}, {}}, "index"));
    }

    /// Adds the objects that addresses_of() does not find.
    void add_remaining(Oid database) {
        const auto add_named = [&](Oid catalog, const auto& object, const char* type) {
            all.push_back(global_address(catalog, object.oid, type, std::string(object.name)));
        };
        for (const auto& [oid, role] : catalog_.roles()) add_named(kRoleClass, *role, "role");
        for (const auto& [oid, each] : catalog_.databases())
            add_named(kDatabaseClass, *each, "database");
        std::ranges::copy(extension_addresses(database, catalog_), std::back_inserter(all));
        for (const auto& [oid, trigger] : catalog_.objects<EventTriggerDescriptor>())
            add_named(trigger->kCatalog, *trigger, "event trigger");
        for (const RelationPtr& toast : toast_tables({}, catalog_)) add_toast(*toast);
        for (const Language& language : installed_languages())
            add_named(kLanguageClass, language, "language");
        for (const TypeInfo* type : all_types()) {
            const std::string name = type_name(type->oid);
            all.push_back({TypeDescriptor::kCatalog,
                           type->oid,
                           0,
                           "type",
                           "pg_catalog",
                           std::string(type->name),
                           name,
                           {name}});
        }
    }

    std::vector<ObjectAddress> all;

  private:
    static constexpr Oid kDefaultClass = 2604;

    /// Returns the schema-qualified name, or the SQL-standard name if the type has one.
    std::string type_name(Oid type) const {
        if (type == kInvalidOid) return "NONE";
        const std::string name = names_.type({type});
        const TypeInfo& info = type_info(type);
        const TypeInfo& element = name.ends_with("[]") ? type_info(info.element) : info;
        constexpr std::string_view kWords[] = {"numeric", "interval", "bit"};
        const bool is_word =
            element.sql_name != element.name || std::ranges::count(kWords, element.name);
        return element.oid >= kFirstCatalogType || is_word ? name : "pg_catalog." + name;
    }

    ObjectAddress in_schema(Oid catalog, const ObjectHead& object, std::string type) const {
        const SchemaDescriptor* found = catalog_.schema(object.schema);
        std::string schema = found ? found->name : "";
        if (schema.starts_with(kTemporarySchema)) schema = "pg_temp";
        return {.catalog = catalog,
                .oid = object.oid,
                .type = std::move(type),
                .schema = schema,
                .name = object.name,
                .identity = quoted_name(schema) + "." + quoted_name(object.name),
                .names = {schema, object.name},
                .comment = object.comment};
    }

    /// Adds an object that two other objects identify.
    ObjectAddress& add_unnamed(const auto& object, std::string_view type, std::string identity,
                               const std::string& name, const std::string& argument) {
        return all.emplace_back(ObjectAddress{.catalog = object.kCatalog,
                                              .oid = object.oid,
                                              .type = std::string(type),
                                              .identity = std::move(identity),
                                              .names = {name},
                                              .arguments = {argument}});
    }

    void add_with_arguments(ObjectAddress address, const std::vector<Oid>& types) {
        for (Oid type : types) address.arguments.push_back(type_name(type));
        address.name.clear();
        address.identity += fmt::format("({})", fmt::join(address.arguments, ","));
        all.push_back(std::move(address));
    }

    ObjectAddress& add_part(Oid catalog, Oid oid, std::string type, const std::string& name,
                            const std::string& comment) {
        const ObjectAddress& whole = all.front();
        ObjectAddress part{.catalog = catalog,
                           .oid = oid,
                           .type = std::move(type),
                           .schema = whole.schema,
                           .identity = quoted_name(name) + " on " + whole.identity,
                           .names = whole.names,
                           .is_part = true,
                           .comment = comment,
                           .whole = whole.oid};
        part.names.push_back(name);
        return all.emplace_back(std::move(part));
    }

    /// Adds a relation's row type or an array type.
    void add_type_part(Oid oid) {
        const ObjectAddress& whole = all.front();
        const bool is_array = type_info(oid).category == 'A';
        const std::string identity = whole.identity + (is_array ? "[]" : "");
        all.push_back({.catalog = TypeDescriptor::kCatalog,
                       .oid = oid,
                       .type = "type",
                       .schema = whole.schema,
                       .name = (is_array ? "_" : "") + whole.name,
                       .identity = identity,
                       .names = {identity},
                       .is_part = true});
    }

    const Catalog& catalog_;
    const CatalogNames names_;
};

}  // namespace

std::vector<ObjectAddress> addresses_of(Oid oid, const Catalog& catalog) {
    AddressList addresses(catalog);
    if (const SchemaDescriptor* schema = catalog.schema(oid)) addresses.add(*schema);
    if (const RelationPtr relation = catalog.relation(oid)) addresses.add(*relation);
    catalog.with_object(oid, [&](const auto& object) { addresses.add(object); });
    return std::move(addresses.all);
}

std::vector<ObjectAddress> extension_addresses(Oid database, const Catalog& catalog) {
    std::vector<ObjectAddress> all;
    const auto found = catalog.databases().find(database);
    if (found == catalog.databases().end()) return all;
    for (const ExtensionDescriptor& each : found->second->extensions)
        all.push_back(global_address(kExtensionClass, each.oid, "extension", each.name));
    return all;
}

ObjectAddress find_address(const Catalog& catalog, Oid database,
                           const std::function<bool(const ObjectAddress&)>& matches) {
    std::vector<Oid> wholes;
    for (const auto& [oid, schema] : catalog.schemas()) wholes.push_back(oid);
    for (const auto& [oid, relation] : catalog.relations()) wholes.push_back(oid);
    catalog.for_each_object([&](const auto& object) { wholes.push_back(object.oid); });
    for (Oid whole : wholes)
        for (const ObjectAddress& address : addresses_of(whole, catalog))
            if (matches(address)) return address;
    AddressList others(catalog);
    others.add_remaining(database);
    const auto found = std::ranges::find_if(others.all, matches);
    return found == others.all.end() ? ObjectAddress() : *found;
}

ObjectAddress complete_address(const ObjectAddress& wanted, const Catalog& catalog, Oid database) {
    // Tools call this for every row of pg_class, so relations must not need a search of the whole catalog.
    AddressList nearby(catalog);
    if (const ToastRelation toast = find_toast(wanted.oid, catalog))
        nearby.add_toast(*toast.table());
    else if (const RelationPtr table = catalog.table_of_part(wanted.oid))
        nearby.add(*table);
    else
        nearby.all = addresses_of(wanted.oid, catalog);
    const auto matches = [&](const ObjectAddress& each) { return each.is(wanted); };
    const auto found = std::ranges::find_if(nearby.all, matches);
    return found != nearby.all.end() ? *found : find_address(catalog, database, matches);
}

}  // namespace aerolith
