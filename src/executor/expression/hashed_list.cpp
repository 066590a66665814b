#include "executor/expression/hashed_list.h"

#include "planner/logical/comparisons.h"
#include "types/array/array.h"
#include "types/range/user_order.h"

namespace aerolith {
namespace {

constexpr std::size_t kMinHashedElements = 12, kMinHashedValues = 4;

}  // namespace

Oid hashed_key_type(Oid left, Oid right) {
    if (is_integer_type(left) && is_integer_type(right)) return type_oid::kInt8;
    const TypeInfo& info = type_info(left);
    // Comparing records or arrays can fail, which a hash table would hide.
    const bool is_hashable = left == right && info.hash && info.encode_key &&
                             !contains_user_order(left) && info.category != 'A' &&
                             info.category != 'C' && info.kind != 'p';
    return is_hashable ? left : kInvalidOid;
}

std::unique_ptr<HashedList> HashedList::make(const Expr& any_all) {
    using Kind = OperatorSpec::Kind;
    const auto& call = any_all.get<AnyAllCall>();
    if (!call.op || call.op->kind != (call.all ? Kind::kNotEqual : Kind::kEqual) ||
        call.comparison->routine)
        return nullptr;
    const Oid key_type = hashed_key_type(any_all.children[0]->type.oid,
                                         type_info(any_all.children[1]->type.oid).element);
    return key_type == kInvalidOid ? nullptr : std::make_unique<HashedList>(key_type, call.all);
}

HashedList::HashedList(Oid key_type, bool is_negated)
    : encoder_(std::vector{KeyEncoder::Column{key_type}}), is_negated_(is_negated) {}

Status HashedList::build(EvalContext& eval) {
    const ArrayView view(array_.at(0).as<std::string_view>());
    auto elements = std::make_unique<KeyTable>();
    has_null_ = false;
    std::string key;
    std::size_t count = 0;
    for (ArrayView::Cursor element = view.elements(); element.next();) {
        if (++count % kVectorSize == 0) TRY(eval.check_interrupts());
        has_null_ |= element.is_null();
        if (element.is_null()) continue;
        key.clear();
        encoder_.encode({Vector::constant(Value::from(
                            {view.element_type()}, view.element_info().physical, element.datum()))},
                        0, key);
        elements->insert(key);
    }
    elements_ = std::move(elements);
    return {};
}

Result<bool> HashedList::evaluate(const Vector& values, std::size_t count, const Vector& array,
                                  Vector& out, EvalContext& eval) {
    const auto bytes = array.at(0).as<std::string_view>();
    if (ArrayView(bytes).size() < kMinHashedElements) return false;
    if (array_.capacity() == 0 ||
        (!array.shares_buffer(array_) && array_.at(0).as<std::string_view>() != bytes)) {
        array_ = array;
        compared_ = 0;
        elements_.reset();
    }
    compared_ += count;
    if (compared_ < kMinHashedValues) return false;
    if (!elements_) TRY(build(eval));
    keys_.encode(encoder_, {values}, count);
    bool* truth = out.data<bool>();
    for (std::size_t row = 0; row < count; ++row) {
        const bool is_found = keys_.complete(row) &&
                              elements_->find(keys_.key(row), keys_.hash(row)) != KeyTable::kNone;
        truth[row] = is_found != is_negated_;
        if (!is_found && (has_null_ || !keys_.complete(row))) out.set_null(row);
    }
    return true;
}

}  // namespace aerolith
