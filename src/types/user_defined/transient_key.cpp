#include "types/user_defined/transient_key.h"

#include <mutex>
#include <unordered_map>
#include "common/scoped_value.h"
#include "common/statement_meter.h"
#include "types/array/array.h"
#include "types/range/range_type_info.h"
#include "types/record/record.h"
#include "types/type_parts.h"
#include "types/user_defined/class_calls.h"
#include "types/user_defined/order_dictionary.h"
#include "types/user_defined/user_defined_type.h"
#include "types/user_defined/value_order.h"

namespace aerolith {
namespace {

std::atomic<std::uint64_t> next_dictionary_number;

std::string binary_image(Physical physical, Datum value) {
    return dispatch_physical(physical, [&]<class T>() {
        const T typed = value.as<T>();
        if constexpr (std::is_same_v<T, std::string_view>)
            return std::string(typed);
        else
            return std::string(reinterpret_cast<const char*>(&typed), sizeof typed);
    });
}

/// Equivalent to contains_user_order() for enums and ordered built-in types, but cheaper.
bool has_replaced_order(const TypeInfo& type) {
    return type.category == 'A' ? contains_user_order(type.oid)
                                : default_class_of(type.oid) != kInvalidOid;
}

/// The keys that one fiber has given to the values of one type.
class TypeDictionary {
  public:
    std::uint64_t number() const { return number_; }

    const std::string& key_of(const TypeInfo& type, Datum datum) {
        std::string image = binary_image(type.physical, datum);
        if (const auto found = by_image_.find(image); found != by_image_.end())
            return found->second;
        if (is_searching_)
            throw BoundOrderFailure{
                {user_order_unsupported("sorting within the comparison function", type.oid)}};
        const ScopedValue searching(is_searching_, true);
        Value value = Value::from({type.oid}, type.physical, datum);
        const Oid hash_class = equality_class_of(type.oid);
        std::string key = value_or_throw(hash_class ? hashed_key(hash_class, std::move(value))
                                                    : ordered_key(std::move(value)));
        return by_image_.emplace(std::move(image), std::move(key)).first->second;
    }

  private:
    Result<std::string> ordered_key(Value value) {
        const ValueOrder order(value.type().oid);
        return ordered_.key_of(std::move(value),
                               [&](const Value& a, const Value& b) -> Result<bool> {
                                   return order.compare(a.datum(), b.datum()) < 0;
                               });
    }

    /// Returns the hash, followed by the position among the distinct values with that hash.
    Result<std::string> hashed_key(Oid hash_class, Value value) {
        const std::shared_ptr<ClassCalls> calls = TRY(class_calls_for(value.type().oid));
        const std::uint64_t hash =
            TRY(calls->hash(hash_class, value.type().oid, value.datum(), std::nullopt));
        std::vector<Value>& bucket = by_hash_[hash];
        std::uint32_t at = 0;
        for (; at < bucket.size(); ++at)
            if (TRY(calls->equals(hash_class, value.type().oid, bucket[at].datum(), value.datum())))
                break;
        if (at == bucket.size()) bucket.push_back(std::move(value));
        std::string key;
        append_big(key, hash << 32 | at);
        return key;
    }

    const std::uint64_t number_ = next_dictionary_number++;
    bool is_searching_ = false;
    std::unordered_map<std::string, std::string> by_image_;
    OrderDictionary ordered_;
    std::unordered_map<std::uint64_t, std::vector<Value>> by_hash_;
};

struct TypeDictionaries {
    std::mutex mutex;  // protects the map, but not its values
    std::map<std::pair<const StatementMeter*, Oid>, TypeDictionary> by_fiber_and_type;
};

TypeDictionaries& type_dictionaries() {
    static auto* const all = new TypeDictionaries;
    return *all;
}

TypeDictionary& running_dictionary(Oid type) {
    value_or_throw(class_calls_for(type));  // other fibers have no scope
    TypeDictionaries& all = type_dictionaries();
    const std::lock_guard lock(all.mutex);
    return all.by_fiber_and_type[{StatementMeter::running(), type}];
}

}  // namespace

void append_transient_key(Oid oid, Datum value, std::string& out) {
    const TypeInfo& given = type_info(oid);
    if (given.encode_key && (oid < kFirstUserOid ? given.category != 'P' : given.kind == 'e') &&
        !has_replaced_order(given))
        return given.encode_key(value, out);
    const TypeInfo& type = type_info(base_type({oid}).oid);
    if (default_class_of(type.oid) || equality_class_of(type.oid) ||
        (find_range_type(type.oid) && contains_user_order(type.oid)))
        out += running_dictionary(type.oid).key_of(type, value);
    else if (type.kind == 'c' || type.oid == type_oid::kRecord)
        append_record_key(value, append_transient_key, out);
    else if (type.is_array() || type.element == type_oid::kRecord)
        append_array_key(value, append_transient_key, out);
    else if (type.encode_key)
        type.encode_key(value, out);
    else
        type_info(type_oid::kBytea)
            .encode_key(Datum::of<std::string_view>(binary_image(type.physical, value)), out);
}

TransientKeyScope::TransientKeyScope() : first_(next_dictionary_number) {}

TransientKeyScope::~TransientKeyScope() {
    if (next_dictionary_number == first_) return;
    auto& [mutex, all] = type_dictionaries();
    const StatementMeter* fiber = StatementMeter::running();
    decltype(TypeDictionaries::by_fiber_and_type) ended;  // freed after the lock is released
    const std::lock_guard lock(mutex);
    for (auto at = all.lower_bound({fiber, kInvalidOid});
         at != all.end() && at->first.first == fiber;)
        if (const auto each = at++; each->second.number() >= first_)
            ended.insert(all.extract(each));
}

}  // namespace aerolith
