#include "catalog/published_types.h"

#include <mutex>
#include <unordered_map>

#include "catalog/catalog_memory.h"
#include "catalog/class_order.h"
#include "catalog/native_code.h"
#include "functions/text/collation_key.h"
#include "types/range/user_range.h"
#include "types/text/collation.h"
#include "types/user_defined/alias_type.h"
#include "types/user_defined/type_registry.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

/// The definition last published under an OID, used to detect changes.
struct Known {
    std::string name;
    std::vector<EnumLabelValue> labels;
    std::vector<RowTypeField> fields;
    Type base;
};

/// A type and its array type in the registry.
struct PublishedType {
    Known definition;
    bool is_settled = false;
    std::uint64_t read_at = 0;  // of the newest committed catalog with the type
    Oid owner = kInvalidOid;
    RegisteredTypePtr version;
    std::vector<std::weak_ptr<const void>> descriptors;  // from which it was published
};

bool same(const Known& left, const Known& right) {
    return left.name == right.name && left.base == right.base && left.fields == right.fields &&
           std::ranges::equal(left.labels, right.labels, [](const auto& a, const auto& b) {
               return a.name == b.name && a.place == b.place &&
                      a.is_uncommitted == b.is_uncommitted;
           });
}

std::vector<RowTypeField> fields_of(const std::vector<ColumnDescriptor>& columns) {
    std::vector<RowTypeField> fields;
    for (const ColumnDescriptor& column : columns)
        if (!column.dropped)
            fields.push_back({column.name, column.type, find_collation(column.collation)});
    return fields;
}

RangeOrdering bound_ordering(const TypeDescriptor& range) {
    return {find_collation(range.collation), sorted_text,
            range.implementation == kUserDefinedOrder};
}

std::size_t member_count(const TypeInfo& type) {
    return row_type_fields(type).size() + enum_labels(type).size();
}

/// The cost of a descriptor includes only the current version of its type.
std::shared_ptr<const void> charge_for_version(const TypeInfo& type, Oid owner) {
    constexpr std::size_t kTypeAndArray = 1024, kMember = 160;
    return std::make_shared<CatalogCharge>(
        owner, static_cast<std::int64_t>(kTypeAndArray + kMember * member_count(type)));
}

class TypePublisher {
  public:
    void publish(const Catalog& catalog, bool is_committed, std::span<const Oid> changed,
                 DraftTypes* drafts) {
        std::lock_guard lock(mutex_);
        read_at_ = catalog.read_at();
        for (Oid oid : changed)
            if (const RelationPtr relation = catalog.relation(oid))
                one(relation, is_committed, drafts);
        // In creation order, so that a domain is published after its base type.
        for (Oid oid : changed)
            if (const TypePtr type = catalog.types().find(oid)) one(type, is_committed, drafts);
        // DDL can create and drop types faster than the service removes them.
        if (added_members_ > 10'000 + 4 * known_.size()) remove_unused();
    }

    RegisteredTypePtr version_of(const TypeDescriptor& type) {
        const Known now = definition_of(type);
        std::lock_guard lock(mutex_);
        const auto known = known_.find(type.oid);
        if (known != known_.end() && same(known->second.definition, now))
            return known->second.version;
        return draft(type.kind == 'e' ? make_enum_type(type.oid, now.name, type.array, now.labels)
                                      : make_row_type(type.oid, now.name, type.array, now.fields),
                     type.owner);
    }

    void unpublish_unused() {
        std::lock_guard lock(mutex_);
        if (removed_at_ != catalog_memory::releases() || added_members_ > 0) remove_unused();
    }

  private:
    static Known definition_of(const TypeDescriptor& type) {
        Known known{type.name, {}, fields_of(type.attributes), type.base};
        for (const EnumLabel& label : type.labels)
            known.labels.push_back({label.name, label.place});
        return known;
    }

    static RegisteredTypePtr draft(std::unique_ptr<TypeInfo> type, Oid owner) {
        auto version = std::make_shared<const RegisteredType>(std::move(type));
        version->charge = charge_for_version(*version->info, owner);
        return version;
    }

    void one(const RelationPtr& relation, bool is_committed, DraftTypes* drafts) {
        const Oid oid = relation->row_type;
        if (oid == kInvalidOid) return;
        const Known now{relation->name, {}, fields_of(relation->columns), {}};
        const auto make = [&] {
            return make_row_type(oid, now.name, relation->row_array, now.fields);
        };
        PublishedType& known = entry(oid, relation, relation->owner, drafts);
        if (is_news(known, now, is_committed))
            replace(known, make());
        else if (drafts && !same(known.definition, now))
            drafts->by_oid[oid] = draft(make(), relation->owner);
    }

    void one(const TypePtr& type, bool is_committed, DraftTypes* drafts) {
        PublishedType& known = entry(type->oid, type, type->owner, drafts);
        // A shell type has no values, so its definition is published before it commits, and stays published.
        if (type->is_shell()) {
            if (representation_of(type->oid) != type->oid) return;
            is_committed = false;
        }
        Known now = definition_of(*type);
        if (is_news(known, now, is_committed)) return replace(known, make_type(*type, now));
        if (!drafts || (type->kind != 'c' && type->kind != 'e')) return;
        // Renamed labels can be used at once, but added ones only after the commit.
        for (EnumLabelValue& label : now.labels)
            label.is_uncommitted = !std::ranges::binary_search(known.definition.labels, label.place,
                                                               {}, &EnumLabelValue::place);
        if (!same(known.definition, now))
            drafts->by_oid[type->oid] = draft(make_type(*type, now), type->owner);
    }

    static std::unique_ptr<TypeInfo> make_type(const TypeDescriptor& type, const Known& now) {
        if (type.kind == 'e') return make_enum_type(type.oid, type.name, type.array, now.labels);
        if (type.range)
            return make_range_type(type.oid, type.name, type.array,
                                   {type.range->range, type.range->subtype, type.range->multirange},
                                   bound_ordering(type));
        if (type.is_shell() || !type.io_functions.empty())
            return make_alias_type(type.oid, type.name, type.array, type.base.oid);
        if (type.kind == 'b')
            return make_native_type(type.oid, type.name, type.array, type.implementation);
        if (type.kind == 'c') return make_row_type(type.oid, type.name, type.array, now.fields);
        return make_domain_type(type.oid, type.name, type.array, type.base,
                                find_collation(type.collation));
    }

    /// Returns the entry of a type, which stays while `descriptor` exists, and removes the type's draft.
    PublishedType& entry(Oid oid, const std::shared_ptr<const void>& descriptor, Oid owner,
                         DraftTypes* drafts) {
        if (drafts) drafts->by_oid.erase(oid);
        PublishedType& known = known_[oid];
        known.owner = owner;
        if (oid < kFirstUserOid) return known;
        std::erase_if(known.descriptors, [&](const std::weak_ptr<const void>& other) {
            return other.expired() ||
                   !(other.owner_before(descriptor) || descriptor.owner_before(other));
        });
        known.descriptors.emplace_back(descriptor);
        return known;
    }

    bool is_news(PublishedType& known, const Known& now, bool is_committed) const {
        // A session with an older catalog may publish after one with a newer catalog.
        if (known.version && is_committed && read_at_ < known.read_at) return false;
        const bool differs =
            !known.version || (!same(known.definition, now) && (is_committed || !known.is_settled));
        if (differs) known.definition = now;
        if (is_committed) {
            known.is_settled = true;
            known.read_at = read_at_;
        }
        return differs;
    }

    /// Registers `type` and its array type in place of the current version, or removes that if `type` is null.
    void replace(PublishedType& known, std::unique_ptr<TypeInfo> type) {
        RegisteredTypePtr version, array;
        if (type) {
            version = std::make_shared<const RegisteredType>(std::move(type));
            array = std::make_shared<const RegisteredType>(
                make_array_type(version->info->array, *version->info));
            added_members_ += 8 + known.definition.labels.size() + known.definition.fields.size();
        }
        const RegisteredTypePtr old = std::exchange(known.version, version);
        const TypeInfo& either = *(version ? version : old)->info;
        register_type(either.oid, version);
        register_type(either.array, array);
        if (old && old->info->array != either.array) register_type(old->info->array, nullptr);
        if (old.use_count() <= 1) return;
        // A permanent version would count against its owner for good, which is fair only for a large one.
        constexpr std::size_t kManyMembers = 256;
        if (!old->is_permanent || member_count(*old->info) > kManyMembers)
            old->charge = charge_for_version(*old->info, known.owner);
    }

    void remove_unused() {
        removed_at_ = catalog_memory::releases();
        added_members_ = 0;
        for (auto at = known_.begin(); at != known_.end();) {
            PublishedType& known = at->second;
            if (at->first < kFirstUserOid ||
                std::ranges::any_of(known.descriptors,
                                    [](const auto& it) { return !it.expired(); })) {
                ++at;
                continue;
            }
            if (known.version) replace(known, nullptr);
            at = known_.erase(at);
        }
    }

    std::mutex mutex_;
    std::uint64_t read_at_ = 0;  // of the catalog that is being published
    std::unordered_map<Oid, PublishedType> known_;
    // Since remove_unused(): catalog_memory::releases() at that time, and the labels and fields that were published.
    std::uint64_t removed_at_ = 0;
    std::size_t added_members_ = 0;
};

TypePublisher& type_publisher() {
    static auto* const publisher = new TypePublisher;
    return *publisher;
}

}  // namespace

void publish_types(const Catalog& catalog, bool is_committed) {
    std::vector<Oid> all;
    for (const auto& [oid, relation] : catalog.relations()) all.push_back(oid);
    for (const auto& [oid, type] : catalog.types()) all.push_back(oid);
    publish_types(catalog, is_committed, all, nullptr);
    if (is_committed) return;
    // Looking a type up pins it.
    for (const auto& [oid, relation] : catalog.relations())
        find_type(relation->row_type), find_type(relation->row_array);
    for (const auto& [oid, type] : catalog.types()) find_type(oid), find_type(type->array);
}

void publish_types(const Catalog& catalog, bool is_committed, std::span<const Oid> changed,
                   DraftTypes* drafts) {
    const SharedAllocations allocations;
    publish_default_classes(kInvalidOid, default_classes_in(catalog), std::nullopt);
    type_publisher().publish(catalog, is_committed, changed, drafts);
}

void unpublish_unused_types() {
    const SharedAllocations allocations;
    type_publisher().unpublish_unused();
}

DraftTypes type_versions_of(const Catalog& catalog) {
    DraftTypes versions;
    for (const auto& [oid, type] : catalog.types())
        if (type->kind == 'e' || type->kind == 'c')
            versions.by_oid[oid] = type_publisher().version_of(*type);
    return versions;
}

}  // namespace aerolith
