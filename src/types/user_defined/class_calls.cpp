#include "types/user_defined/class_calls.h"

#include <mutex>
#include <unordered_map>
#include "common/statement_meter.h"
#include "types/range/user_order.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

struct ClassRegistry {
    struct Committed {
        std::uint64_t at = 0;
        DefaultClasses classes;
    };
    std::mutex mutex;
    std::unordered_map<const StatementMeter*, std::shared_ptr<ClassCalls>> by_meter;
    std::map<Oid, Committed> by_database;
};

ClassRegistry& class_registry() {
    static auto* const all = new ClassRegistry;
    return *all;
}

std::atomic<bool> has_seen_user_order;

/// A filter with false positives, which saves the lock for most types.
std::atomic<bool>& may_have_default_class(Oid type) {
    static std::array<std::atomic<bool>, 8191> slots;
    return slots[type % slots.size()];
}

Oid exact_default_class(Oid type, ClassMethod method) {
    if (!may_have_default_class(type)) return kInvalidOid;
    if (const auto calls = running_class_calls()) return calls->default_class(type, method);
    if (type < kFirstUserOid) return kInvalidOid;
    ClassRegistry& all = class_registry();
    const std::lock_guard lock(all.mutex);
    for (const auto& [database, known] : all.by_database)
        if (const auto found = known.classes.find({type, method}); found != known.classes.end())
            return found->second;
    return kInvalidOid;
}

}  // namespace

void set_class_calls(const StatementMeter& meter, std::shared_ptr<ClassCalls> calls) {
    ClassRegistry& all = class_registry();
    const std::lock_guard lock(all.mutex);
    if (calls)
        all.by_meter[&meter] = std::move(calls);
    else
        all.by_meter.erase(&meter);
}

std::shared_ptr<ClassCalls> running_class_calls() {
    ClassRegistry& all = class_registry();
    const std::lock_guard lock(all.mutex);
    const auto found = all.by_meter.find(StatementMeter::running());
    return found == all.by_meter.end() ? nullptr : found->second;
}

Result<std::shared_ptr<ClassCalls>> class_calls_for(Oid type) {
    if (std::shared_ptr<ClassCalls> calls = running_class_calls()) return calls;
    return user_order_unsupported("a comparison in a background task", type);
}

void publish_default_classes(Oid database, DefaultClasses classes,
                             std::optional<std::uint64_t> committed_at) {
    for (const auto& [key, oid] : classes) may_have_default_class(key.first) = true;
    if (!classes.empty()) note_user_order();
    if (!committed_at || !may_have_user_orders()) return;
    ClassRegistry& all = class_registry();
    const std::lock_guard lock(all.mutex);
    ClassRegistry::Committed& known = all.by_database[database];
    if (*committed_at >= known.at) known = {*committed_at, std::move(classes)};
}

Oid default_class_of(Oid type, ClassMethod method) {
    if (!may_have_user_orders()) return kInvalidOid;
    type = base_type({type}).oid;
    if (const Oid exact = exact_default_class(type, method)) return exact;
    const TypeInfo* info = find_type(type);
    if (!info || info->compare || info->kind != 'b' || info->is_array()) return kInvalidOid;
    using namespace type_oid;
    for (const Oid pseudo :
         {kAnyElement, kAnyNonArray, kAnyCompatible, kAnyCompatibleNonArray, kAny})
        if (const Oid found = exact_default_class(pseudo, method)) return found;
    return kInvalidOid;
}

Oid equality_class_of(Oid type) {
    const Oid found = default_class_of(type, ClassMethod::kHash);
    return found && !type_info(type).compare && !default_class_of(type) ? found : kInvalidOid;
}

void note_user_order() {
    has_seen_user_order = true;
}

bool may_have_user_orders() {
    return has_seen_user_order;
}

}  // namespace aerolith
