#include "replication/stream/transaction_catalog.h"

#include "catalog/descriptor_codec.h"
#include "catalog/published_types.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

template <class Descriptor>
constexpr bool kDefinesPublication = std::is_same_v<Descriptor, PublicationDescriptor> ||
                                     std::is_same_v<Descriptor, PublicationTableDescriptor> ||
                                     std::is_same_v<Descriptor, PublicationSchemaDescriptor>;

}  // namespace

void TransactionCatalog::register_transient_type(auto descriptor) {
    Catalog recorded;
    recorded.add(std::move(descriptor));
    publish_types(recorded, false);
    for (const auto& [oid, relation] : recorded.relations()) transient_types_.push_back(relation);
    for (const auto& [oid, type] : recorded.types()) transient_types_.push_back(type);
}

TransactionCatalog::TransactionCatalog(CatalogPtr before, const Catalog& after)
    : before_(std::move(before)), catalog_(std::make_shared<Catalog>(after)) {
    catalog_->for_each_kind([&]<class Table>([[maybe_unused]] Table& table) {
        if constexpr (kDefinesPublication<typename Table::Descriptor>)
            table = before_->objects<typename Table::Descriptor>();
    });
}

const CatalogPtr& TransactionCatalog::current() {
    if (!shared_) shared_ = catalog_;
    return shared_;
}

Catalog& TransactionCatalog::modified() {
    if (std::exchange(shared_, nullptr)) catalog_ = std::make_shared<Catalog>(*catalog_);
    return *catalog_;
}

Status TransactionCatalog::apply(ChangeRecordKind kind, Oid oid, std::string_view bytes) {
    if (kind == ChangeRecordKind::kPublication) return apply_publication(oid, bytes);
    if (kind == ChangeRecordKind::kType) return apply_type(oid, bytes);
    if (kind == ChangeRecordKind::kDefinition) return apply_relation(oid, bytes);
    if (kind == ChangeRecordKind::kSchema) {
        const SchemaDescriptor* known = catalog_->schema(oid);
        if (!known || encode_descriptor(*known) != bytes)
            modified().add(std::make_shared<const SchemaDescriptor>(TRY(decode_schema(bytes))));
    } else if (!catalog_->relation_of_type(oid)) {
        const auto relation =
            std::make_shared<const RelationDescriptor>(TRY(decode_relation(bytes)));
        if (!before_->relation_of_type(oid)) register_transient_type(relation);
        modified().add(relation);
    }
    return {};
}

Status TransactionCatalog::apply_relation(Oid oid, std::string_view bytes) {
    if (const RelationPtr known = catalog_->relation(oid);
        known && encode_descriptor(*known) == bytes)
        return {};
    restore_dropped_objects();
    modified().add(std::make_shared<const RelationDescriptor>(TRY(decode_relation(bytes))));
    return {};
}

/// The defaults of an earlier definition can refer to them.
void TransactionCatalog::restore_dropped_objects() {
    if (std::exchange(has_dropped_objects_, true)) return;
    Catalog& catalog = modified();
    for (const auto& [oid, schema] : before_->schemas())
        if (!catalog.schema(oid)) catalog.add(schema);
    for (const auto& [oid, relation] : before_->relations())
        if (!catalog.relation(oid)) catalog.add(relation);
    before_->for_each_object([&]<class Descriptor>(const Descriptor& object) {
        if (!kDefinesPublication<Descriptor> && catalog.catalog_of(object.oid) == kInvalidOid)
            catalog.add(object);
    });
}

Status TransactionCatalog::apply_type(Oid oid, std::string_view bytes) {
    const TypePtr known = catalog_->types().find(oid), earlier = before_->types().find(oid);
    if (known && encode_descriptor(*known) == bytes) return {};
    TypeDescriptor recorded = TRY(decode_object<TypeDescriptor>(bytes));
    if (earlier) {
        // Later rows can have labels that another transaction added after the record.
        for (const EnumLabel& label : earlier->labels)
            if (std::ranges::count(recorded.labels, label.place, &EnumLabel::place) == 0)
                recorded.labels.push_back(label);
        std::ranges::sort(recorded.labels, {}, &EnumLabel::place);
    } else if (!known) {
        register_transient_type(recorded);
    }
    modified().add(std::move(recorded));
    return {};
}

Status TransactionCatalog::apply_publication(Oid oid, std::string_view bytes) {
    Status outcome;
    modified().for_each_kind([&]<class Table>([[maybe_unused]] Table& table) {
        using Descriptor = typename Table::Descriptor;
        if constexpr (kDefinesPublication<Descriptor>) {
            if (!bytes.starts_with(Descriptor::kClass)) return;
            if (bytes.size() == 1) return table.remove(oid);
            Result<Descriptor> decoded = decode_object<Descriptor>(bytes.substr(1));
            if (decoded.ok())
                table.add(std::move(*decoded));
            else
                outcome = decoded.take_error();
        }
    });
    return outcome;
}

}  // namespace aerolith
