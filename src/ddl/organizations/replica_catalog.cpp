#include "ddl/organizations/replica_catalog.h"

#include "catalog/authority.h"
#include "catalog/endorsed_tables.h"
#include "catalog/native_code.h"
#include "storage/mvcc/local_index_ids.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {
namespace {

void add_summary_details(const auto&, ObjectSummary&) {}

void add_summary_details(const DatabaseDescriptor& database, ObjectSummary& summary) {
    summary.acl = effective_acl(database.acl, AclKind::kDatabase, database.owner);
}

void add_summary_details(const SchemaDescriptor& schema, ObjectSummary& summary) {
    summary.acl = effective_acl(schema.acl, AclKind::kSchema, schema.owner);
}

/// Returns whether CREATE TYPE ... AS RANGE could have made the function, which then runs no code of its creator.
bool is_range_constructor(const FunctionDescriptor& function) {
    const RangeConstructors& all = range_constructors();
    const std::string_view bodies[] = {
        all.of_bounds.declaration, all.of_bounds_and_flags.declaration, all.of_no_range.declaration,
        all.of_ranges.declaration, all.of_one_range.declaration};
    return function.owner == kBootstrapRole && function.language == kNativeLanguage &&
           std::ranges::count(bodies, function.body) > 0 && !function.security_definer &&
           !function.aggregate && function.settings.empty() && function.trees().empty();
}

void add_summary_details(const FunctionDescriptor& function, ObjectSummary& summary) {
    summary.signature = function.input_types();
    if (is_range_constructor(function))
        summary.owning_types = {function.result};
    else
        summary.needs_superuser = function.language == kNativeLanguage ||
                                  (function.language == "internal" && !function.aggregate);
    summary.acl = effective_acl(function.acl, AclKind::kFunction, function.owner);
    summary.is_security_definer = function.security_definer;
}

void add_summary_details(const TypeDescriptor& type, ObjectSummary& summary) {
    summary.ids.insert({type.array, type.relation});
    if (!type.range) return;
    summary.attached_to = type.range->parts;
    summary.attached_to.push_back(type.range->range);
    summary.attached_to.push_back(type.range->multirange);
}

void add_summary_details(const OperatorDescriptor& op, ObjectSummary& summary) {
    summary.signature = {op.left, op.right};
}

// As in PostgreSQL, a binary-coercible cast needs a superuser.
void add_summary_details(const CastDescriptor& cast, ObjectSummary& summary) {
    summary.owner = kBootstrapRole;
    summary.signature = {cast.spec.source, cast.spec.target};
    if (cast.spec.method != CastMethod::kBinary && cast.schema == kInvalidOid &&
        cast.name == cast_name(cast.spec.source, cast.spec.target))
        summary.owning_types = summary.signature;
}

void add_summary_details(const StatisticsDescriptor& statistics, ObjectSummary& summary) {
    summary.attached_to = {statistics.table};
}

void add_summary_details(const EventTriggerDescriptor& trigger, ObjectSummary& summary) {
    summary.triggers = {trigger.function};
}

void add_summary_ids(const RelationDescriptor& relation, std::set<std::uint32_t>& ids) {
    std::vector<IndexId> storages = relation.storages();
    if (const std::optional<RowCopy>& copy = relation.copy) {
        storages.push_back(copy->journal);
        storages.insert(storages.end(), copy->storages.begin(), copy->storages.end());
    }
    for (const IndexId storage : storages)
        if (storage < kFirstLocalIndex) ids.insert(storage);
    ids.insert({relation.row_type, relation.row_array});
    for (const IndexDescriptor& index : relation.indexes) ids.insert(index.oid);
}

void add_summary_details(const RelationDescriptor& relation, ObjectSummary& summary) {
    summary.acl = effective_acl(relation.acl, acl_kind(relation), relation.owner);
    for (const ColumnDescriptor& column : relation.columns)
        if (column.acl && !column.dropped)
            summary.acl.insert(summary.acl.end(), column.acl->begin(), column.acl->end());
    add_summary_ids(relation, summary.ids);
    summary.parents = relation.parents;
    summary.is_endorsed = is_endorsed(relation);
    if (relation.sequence && relation.sequence->owner_table != kInvalidOid)
        summary.attached_to = {relation.sequence->owner_table};
    const auto changes_rows = [](char action) { return action != 'a' && action != 'r'; };
    for (const ConstraintDescriptor& key : relation.constraints) {
        if (key.kind != 'f') continue;
        summary.referenced.push_back(key.referenced_table);
        if (changes_rows(key.on_update) || changes_rows(key.on_delete))
            summary.cascades_from.push_back(key.referenced_table);
    }
    const auto add_uses = [&](const StoredTree& tree) {
        if (tree)
            for (const ObjectUse& use : tree->uses) summary.writes_to.push_back(use.object);
    };
    if (relation.kind == RelationKind::kView) add_uses(relation.query);
    for (const RuleDescriptor& rule : relation.rules) std::ranges::for_each(rule.actions, add_uses);
    for (const TriggerDescriptor& trigger : relation.triggers)
        summary.triggers.push_back(trigger.function);
}

template <class Descriptor>
std::optional<ObjectSummary> summarize_descriptor(Oid oid, std::string_view row) {
    std::size_t memory = 0;
    const Result<Descriptor> descriptor = decode_descriptor<Descriptor>(row, memory);
    if (!descriptor.ok() || descriptor->oid != oid) return std::nullopt;
    ObjectSummary summary;
    summary.name = descriptor->name;
    summary.ids = {oid};
    if constexpr (requires { descriptor->owner; }) summary.owner = descriptor->owner;
    if constexpr (requires { descriptor->schema; }) summary.schema = descriptor->schema;
    add_summary_details(*descriptor, summary);
    summary.ids.erase(0);
    return summary;
}

}  // namespace

std::optional<DescriptorAddress> DescriptorAddress::of_key(std::string_view key) {
    const std::optional<Oid> database = CatalogStore::scope_of_descriptor(key);
    if (!database) return std::nullopt;
    const DescriptorKey parsed = parse_descriptor_key(key).value();
    return DescriptorAddress{*database, parsed.object_class, parsed.oid};
}

std::string DescriptorAddress::key() const {
    std::string bytes = with_big_endian(with_big_endian({}, kDescriptorIndex), database);
    return with_big_endian(bytes += static_cast<char>(kind), oid);
}

std::optional<ObjectSummary> ObjectSummary::of(const DescriptorAddress& address,
                                               std::string_view row) {
    if (is_shared(address.kind) != (address.database == kInvalidOid)) return std::nullopt;
    switch (static_cast<char>(address.kind)) {
        case static_cast<char>(ObjectClass::kDatabase):
            return summarize_descriptor<DatabaseDescriptor>(address.oid, row);
        case static_cast<char>(ObjectClass::kRole):
            return summarize_descriptor<RoleDescriptor>(address.oid, row);
        case static_cast<char>(ObjectClass::kSchema):
            return summarize_descriptor<SchemaDescriptor>(address.oid, row);
        case static_cast<char>(ObjectClass::kRelation):
            return summarize_descriptor<RelationDescriptor>(address.oid, row);
#define AEROLITH_SUMMARIZE(Object, Descriptor, stored) \
    case Descriptor::kClass:                           \
        return summarize_descriptor<Descriptor>(address.oid, row);
            AEROLITH_OBJECT_KINDS(AEROLITH_SUMMARIZE)
#undef AEROLITH_SUMMARIZE
        default:
            return std::nullopt;
    }
}

Result<std::optional<std::string>> read_newest_row(MvccStore& store, std::string_view key) {
    RowBuffer row;
    const MvccStore::Version version = TRY(store.latest(key, row));
    if (!version.found || version.deleted) return std::optional<std::string>();
    return std::optional<std::string>(row.view());
}

Status for_each_newest_row(MvccStore& store, const std::string& prefix,
                           const std::function<void(std::string_view, std::string_view)>& visit) {
    const KeySpan span = KeySpan::of_prefix(prefix);
    const auto rows = store.engine().iterate(Family::kRows, span.start, span.end);
    for (rows->seek(span.start); rows->valid(); rows->next())
        if (!TRY(read_version_head(rows->value())).deleted)
            visit(rows->key(), rows->value().substr(VersionHead::kBytes));
    return rows->status();
}

void ReplicaCatalog::invalidate(const std::vector<std::string>* keys) {
    constexpr std::size_t kMaxStale = 4096;
    if (!has_roles_) return;
    if (keys)
        for (const std::string& key : *keys)
            if (const auto address = DescriptorAddress::of_key(key);
                address && address->kind != ObjectClass::kStatistics &&
                (has_objects_ || address->kind == ObjectClass::kRole))
                stale_.insert(*address);
    if (!keys || stale_.size() > kMaxStale) has_roles_ = false;
}

Result<bool> ReplicaCatalog::refresh() {
    if (has_roles_ && stale_.empty()) return false;
    if (std::exchange(has_roles_, false)) {
        for (const DescriptorAddress& address : stale_) {
            remove(address);
            if (const auto row = TRY(read_newest_row(store_, address.key()))) add(address, *row);
        }
    } else {
        while (!objects_.empty()) remove(DescriptorAddress(objects_.begin()->first));
        has_objects_ = false;
        const std::string key = DescriptorAddress{kInvalidOid, ObjectClass::kRole}.key();
        TRY(load(key.substr(0, key.size() - sizeof(Oid))));
    }
    stale_.clear();
    has_roles_ = true;
    return true;
}

Status ReplicaCatalog::load_objects() {
    if (!has_objects_) TRY(load(with_big_endian({}, kDescriptorIndex)));
    has_objects_ = true;
    return {};
}

Status ReplicaCatalog::load(const std::string& prefix) {
    return for_each_newest_row(store_, prefix, [&](std::string_view key, std::string_view row) {
        if (const auto address = DescriptorAddress::of_key(key); address && !find(*address))
            add(*address, row);
    });
}

void ReplicaCatalog::add(const DescriptorAddress& address, std::string_view row) {
    std::optional<ObjectSummary> summary = ObjectSummary::of(address, row);
    if (!summary) return;
    if (address.kind == ObjectClass::kRole)
        roles_.add(std::make_shared<const RoleDescriptor>(decode_role(row).value()));
    for (const std::uint32_t id : summary->ids) holders_.emplace(id, address);
    objects_.emplace(address, std::move(*summary));
}

void ReplicaCatalog::remove(const DescriptorAddress& address) {
    const auto object = objects_.extract(address);
    if (!object) return;
    if (address.kind == ObjectClass::kRole) roles_.remove_role(address.oid);
    for (const std::uint32_t id : object.mapped().ids) {
        auto holder = holders_.lower_bound(id);
        while (holder->second != address) ++holder;
        holders_.erase(holder);
    }
}

const ObjectSummary* ReplicaCatalog::find(const DescriptorAddress& address) const {
    const auto found = objects_.find(address);
    return found == objects_.end() ? nullptr : &found->second;
}

std::vector<DescriptorAddress> ReplicaCatalog::holders_of(std::uint32_t id) const {
    std::vector<DescriptorAddress> found;
    for (auto [each, end] = holders_.equal_range(id); each != end; ++each)
        found.push_back(each->second);
    std::ranges::sort(found);
    return found;
}

}  // namespace aerolith
