#include "features/support/databases/renumbering.h"

#include "common/bytes.h"
#include "session/state/oid_allocation.h"
#include "storage/mvcc/spare_index_ids.h"
#include "txn/sequences/sequence_manager.h"
#include "types/array/array.h"
#include "types/full_text/languages.h"
#include "types/range/range_type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

bool is_oid_alias(Oid type) {
    using namespace type_oid;
    constexpr Oid kRegoperatorType = 2204, kRegcollationType = 4191;
    constexpr Oid kAliases[] = {kRegproc,      kRegprocedure, kRegoper,         kRegoperatorType,
                                kRegclass,     kRegtype,      fts::kRegconfig,  fts::kRegdictionary,
                                kRegnamespace, kRegrole,      kRegcollationType};
    return std::ranges::count(kAliases, type) > 0;
}

/// Removes up to `size` bytes from the front, and returns them.
std::span<char> take_front(std::span<char>& bytes, std::size_t size) {
    const std::span<char> front = bytes.first(std::min(size, bytes.size()));
    bytes = bytes.subspan(front.size());
    return front;
}

/// Returns 0 if the bytes are truncated.
std::uint32_t take_word(std::span<char>& bytes) {
    const std::span<char> word = take_front(bytes, sizeof(std::uint32_t));
    return word.size() == sizeof(std::uint32_t) ? load_little<std::uint32_t>(word.data()) : 0;
}

}  // namespace

bool names_objects(Oid type) {
    const TypeInfo& info = type_info(base_type({type}).oid);
    if (info.is_array()) return names_objects(info.element);
    if (const RangeTypeInfo* range = find_range_type(info.oid))
        return names_objects(range->element);
    return is_oid_alias(info.oid) ||
           std::ranges::any_of(row_type_fields(info), [](const RowTypeField& field) {
               return names_objects(field.type.oid);
           });
}

bool contains_oids(Oid type) {
    const TypeInfo& info = type_info(base_type({type}).oid);
    if (info.is_array()) return info.element >= kFirstUserOid || contains_oids(info.element);
    if (find_range_type(info.oid)) return info.oid >= kFirstUserOid;
    return is_oid_alias(info.oid) || info.kind == 'c' || info.oid == type_oid::kRecord;
}

Result<Renumbering> Renumbering::allocate(const std::set<Oid>& oids, RoleMap roles,
                                          NodeStorage& storage) {
    std::vector<Oid> fresh;
    while (fresh.size() < oids.size()) {
        const SequenceValues block =
            TRY(allocate_oids(storage, std::ssize(oids) - std::ssize(fresh)));
        for (std::int64_t oid = block.first; oid < block.first + block.count; ++oid)
            if (!is_spare_index(oid)) fresh.push_back(static_cast<Oid>(oid));
    }
    std::ranges::sort(fresh);
    Renumbering result;
    for (const Oid oid : oids) result.objects_.emplace(oid, fresh[result.objects_.size()]);
    result.roles_ = std::move(roles);
    return result;
}

Oid Renumbering::object(Oid oid) const {
    const auto found = objects_.find(oid);
    return found == objects_.end() ? oid : found->second;
}

Status map_roles(Oid& owner, std::optional<Acl>& acl, const Renumbering::RoleMap& role) {
    owner = TRY(role(owner));
    if (!acl) return {};
    for (AclItem& item : *acl) {
        item.grantee = TRY(role(item.grantee));
        item.grantor = TRY(role(item.grantor));
    }
    return {};
}

void Renumbering::translate(Oid type, std::span<char> bytes) const {
    if (bytes.size() < sizeof(Oid) || !find_type(type) || !contains_oids(type)) return;
    const TypeInfo& info = type_info(base_type({type}).oid);
    if (info.is_array()) return translate_array(bytes);
    if (find_range_type(info.oid)) return translate_range(info.oid, bytes);
    if (!is_oid_alias(info.oid)) return translate_record(bytes);
    const Oid old = load_little<Oid>(bytes.data());
    if (info.oid != type_oid::kRegrole) return store_little(bytes.data(), object(old));
    // The OID of a role that is missing could belong to another role here.
    const Result<Oid> same = roles_(old);
    store_little(bytes.data(), same.ok() ? *same : kInvalidOid);
}

/// The layout is in types/array/array.h.
void Renumbering::translate_array(std::span<char> bytes) const {
    char* const header = bytes.data();
    const Oid element = object(take_word(bytes));
    store_little(header, element);
    if (!find_type(element) || !contains_oids(element)) return;
    const std::size_t dimensions = take_word(bytes) & 0xFF;
    take_front(bytes, dimensions * sizeof(ArrayDimension));
    while (!bytes.empty())
        if (const std::uint32_t size = take_word(bytes); size != UINT32_MAX)
            translate(element, take_front(bytes, size));
}

/// The layouts are in types/range/range.h and multirange.h.
void Renumbering::translate_range(Oid type, std::span<char> bytes) const {
    const RangeTypeInfo& facts = *find_range_type(type);
    char* const header = bytes.data();
    store_little(header, object(take_word(bytes)));
    if (type == facts.range) take_front(bytes, 1);  // the flags
    while (!bytes.empty())
        translate(type == facts.range ? facts.element : facts.range,
                  take_front(bytes, take_word(bytes)));
}

/// The layout is that of read_record().
void Renumbering::translate_record(std::span<char> bytes) const {
    for (std::uint32_t left = take_word(bytes); left > 0 && bytes.size() > sizeof(Oid); --left) {
        char* const field = bytes.data();
        const Oid type = object(take_word(bytes));
        store_little(field, type);
        take_front(bytes, take_word(bytes));  // the name
        const std::span<char> is_null = take_front(bytes, 1);
        if (!is_null.empty() && !is_null[0]) translate(type, take_front(bytes, take_word(bytes)));
    }
}

}  // namespace aerolith
