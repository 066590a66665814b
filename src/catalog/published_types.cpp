#include "catalog/published_types.h"

#include <mutex>
#include <set>
#include <unordered_map>

#include "catalog/class_order.h"
#include "catalog/native_code.h"
#include "functions/text/collation_key.h"
#include "types/range/user_range.h"
#include "types/text/collation.h"
#include "types/user_defined/alias_type.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

/// The definition last published under an OID, used to detect changes.
struct Known {
    std::string name;
    std::vector<EnumLabelValue> labels;
    std::vector<RowTypeField> fields;
    Type base;
    bool is_settled = false;
    std::uint64_t read_at = 0;  // of the newest committed catalog with the type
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

class TypePublisher {
  public:
    const DraftTypes* publish(const Catalog& catalog, bool is_committed,
                              std::span<const Oid> changed, const DraftTypes* before) {
        std::lock_guard lock(mutex_);
        read_at_ = catalog.read_at();
        DraftTypes drafts = before ? *before : DraftTypes();
        for (Oid oid : changed)
            if (const RelationPtr relation = catalog.relation(oid))
                one(*relation, is_committed, drafts);
        // In creation order, so that a domain is published after its base type.
        for (Oid oid : changed)
            if (const TypePtr type = catalog.types().find(oid)) one(*type, is_committed, drafts);
        return drafts.by_oid.empty() ? nullptr : &*draft_sets_.insert(std::move(drafts)).first;
    }

    const TypeInfo* version_of(const TypeDescriptor& type) {
        std::lock_guard lock(mutex_);
        return type.kind == 'e' ? enum_version(type, definition_of(type))
                                : row_version(type.oid, type.array, definition_of(type));
    }

  private:
    static Known definition_of(const TypeDescriptor& type) {
        Known known{type.name, {}, fields_of(type.attributes), type.base};
        for (const EnumLabel& label : type.labels)
            known.labels.push_back({label.name, label.place});
        return known;
    }

    void one(const RelationDescriptor& relation, bool is_committed, DraftTypes& drafts) {
        if (relation.row_type == kInvalidOid) return;
        Known now{relation.name, {}, fields_of(relation.columns), {}};
        drafts.by_oid.erase(relation.row_type);
        if (!is_news(relation.row_type, now, is_committed))
            return add_draft(relation.row_type, relation.row_array, now, drafts);
        publish_type(
            make_row_type(relation.row_type, relation.name, relation.row_array, now.fields));
        publish_type(make_array_type(relation.row_array, type_info(relation.row_type)));
    }

    void one(const TypeDescriptor& type, bool is_committed, DraftTypes& drafts) {
        // A shell type has no values, so its definition is published before it commits, and stays published.
        if (type.is_shell()) {
            if (representation_of(type.oid) != type.oid) return;
            is_committed = false;
        }
        Known now = definition_of(type);
        drafts.by_oid.erase(type.oid);
        if (!is_news(type.oid, now, is_committed)) {
            if (type.kind == 'c') add_draft(type.oid, type.array, now, drafts);
            if (type.kind == 'e' && !is_committed) add_enum_draft(type, std::move(now), drafts);
            return;
        }
        publish_type(
            type.kind == 'e' ? make_enum_type(type.oid, type.name, type.array, now.labels)
            : type.range
                ? make_range_type(type.oid, type.name, type.array,
                                  {type.range->range, type.range->subtype, type.range->multirange},
                                  bound_ordering(type))
            : type.is_shell() || !type.io_functions.empty()
                ? make_alias_type(type.oid, type.name, type.array, type.base.oid)
            : type.kind == 'b'
                ? make_native_type(type.oid, type.name, type.array, type.implementation)
            : type.kind == 'c' ? make_row_type(type.oid, type.name, type.array, now.fields)
                               : make_domain_type(type.oid, type.name, type.array, type.base,
                                                  find_collation(type.collation)));
        publish_type(make_array_type(type.array, type_info(type.oid)));
    }

    void add_draft(Oid oid, Oid array, const Known& now, DraftTypes& drafts) {
        if (!same(known_.at(oid), now)) drafts.by_oid[oid] = row_version(oid, array, now);
    }

    const TypeInfo* row_version(Oid oid, Oid array, const Known& now) {
        auto& made = drafts_[oid];
        auto draft = std::ranges::find_if(made, [&](const auto& type) {
            return type->name == now.name && row_type_fields(*type) == now.fields;
        });
        if (draft == made.end())
            draft = made.insert(draft, draft_type(make_row_type(oid, now.name, array, now.fields)));
        return draft->get();
    }

    /// Renamed labels can be used at once, but added ones only after the commit.
    void add_enum_draft(const TypeDescriptor& type, Known now, DraftTypes& drafts) {
        const Known& committed = known_.at(type.oid);
        for (EnumLabelValue& label : now.labels)
            label.is_uncommitted =
                std::ranges::count(committed.labels, label.place, &EnumLabelValue::place) == 0;
        if (!same(committed, now)) drafts.by_oid[type.oid] = enum_version(type, now);
    }

    const TypeInfo* enum_version(const TypeDescriptor& type, const Known& now) {
        auto& made = drafts_[type.oid];
        auto draft = std::ranges::find_if(made, [&](const auto& each) {
            return same({std::string(each->name), enum_labels(*each), {}, {}}, now);
        });
        if (draft == made.end())
            draft = made.insert(
                draft, draft_type(make_enum_type(type.oid, now.name, type.array, now.labels)));
        return draft->get();
    }

    bool is_news(Oid oid, const Known& now, bool is_committed) {
        const auto [known, is_new] = known_.try_emplace(oid, now);
        // A session with an older catalog may publish after one with a newer catalog.
        if (is_committed && read_at_ < known->second.read_at) return false;
        const bool differs =
            !same(known->second, now) && (is_committed || !known->second.is_settled);
        if (differs) known->second = now;
        if (is_committed) {
            known->second.is_settled = true;
            known->second.read_at = read_at_;
        }
        return is_new || differs;
    }

    std::mutex mutex_;
    std::uint64_t read_at_ = 0;  // of the catalog that is being published
    std::unordered_map<Oid, Known> known_;
    std::unordered_map<Oid, std::vector<std::unique_ptr<const TypeInfo>>> drafts_;
    std::set<DraftTypes> draft_sets_;
};

TypePublisher& type_publisher() {
    static auto* const publisher = new TypePublisher;
    return *publisher;
}

}  // namespace

const DraftTypes* publish_types(const Catalog& catalog, bool is_committed) {
    std::vector<Oid> all;
    for (const auto& [oid, relation] : catalog.relations()) all.push_back(oid);
    for (const auto& [oid, type] : catalog.types()) all.push_back(oid);
    return publish_types(catalog, is_committed, all, nullptr);
}

const DraftTypes* publish_types(const Catalog& catalog, bool is_committed,
                                std::span<const Oid> changed, const DraftTypes* drafts) {
    publish_default_classes(kInvalidOid, default_classes_in(catalog), std::nullopt);
    return type_publisher().publish(catalog, is_committed, changed, drafts);
}

DraftTypes type_versions_of(const Catalog& catalog) {
    DraftTypes versions;
    for (const auto& [oid, type] : catalog.types())
        if (type->kind == 'e' || type->kind == 'c')
            versions.by_oid[oid] = type_publisher().version_of(*type);
    return versions;
}

}  // namespace aerolith
