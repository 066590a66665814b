#include "session/routines/class_calls.h"
#include "catalog/built_in_classes.h"
#include "catalog/class_members.h"
#include "catalog/support_call.h"
#include "ddl/access/authorize.h"
#include "ddl/access/scoped_role_switch.h"
#include "planner/bind/coerce.h"
#include "session/state/session_context.h"
#include "session/state/session_transaction.h"
#include "types/text/collation.h"
#include "types/user_defined/collation_tag.h"
#include "types/user_defined/user_defined_type.h"
#include "types/user_defined/value_order.h"

namespace aerolith {
namespace {

class SessionClassCalls final : public ClassCalls {
  public:
    SessionClassCalls(SessionContext& session, SessionTransaction& transaction)
        : session_(session), transaction_(transaction) {}

    Oid default_class(Oid type, ClassMethod method) override {
        const CatalogPtr& catalog = session_.catalog_state().current();
        if (!catalog) return kInvalidOid;
        for (const auto& [oid, each] : catalog->objects<OperatorClassDescriptor>())
            if (each->is_default && each->type == type &&
                each->method == (method == ClassMethod::kHash ? "hash" : "btree"))
                return oid;
        return kInvalidOid;
    }

    Result<int> compare(Oid btree_class, Oid type, const Collation* collation, Datum left,
                        Datum right) override {
        const std::string_view tag = remove_tag(type, left);
        // One dictionary of sort keys holds the values of all collations.
        if (const int order = tag.compare(remove_tag(type, right))) return order;
        if (!tag.empty()) collation = find_collation(tag);
        return TRY(call(TRY(find_member(btree_class, true, 1)), {{type, left}, {type, right}},
                        type_oid::kInt4, collation))
            .as<std::int32_t>();
    }

    Result<int> compare_bounds(Oid range, Datum left, Datum right) override {
        const TypePtr type = TRY(retained_catalog())->types().find(range);
        if (!type) return no_comparison_for(range, false);
        if (!type->range->operator_class)
            return ValueOrder(type->range->subtype).compare(left, right);
        return compare(type->range->operator_class, type->range->subtype,
                       find_collation(type->collation), left, right);
    }

    Result<bool> equals(Oid hash_class, Oid type, Datum left, Datum right) override {
        return TRY(call(TRY(find_member(hash_class, false, 1)), {{type, left}, {type, right}},
                        type_oid::kBool, nullptr))
            .as<bool>();
    }

    Result<std::uint64_t> hash(Oid hash_class, Oid type, Datum value,
                               std::optional<std::int64_t> seed) override {
        const Collation* collation = find_collation(remove_tag(type, value));
        const ScalarFunction* function = TRY(find_member(hash_class, true, seed ? 2 : 1));
        if (seed) {
            const Datum wide =
                TRY(call(function, {{type, value}, {type_oid::kInt8, Datum::of(*seed)}},
                         type_oid::kInt8, collation));
            return static_cast<std::uint64_t>(wide.as<std::int64_t>());
        }
        const Datum narrow = TRY(call(function, {{type, value}}, type_oid::kInt4, collation));
        return std::uint64_t{static_cast<std::uint32_t>(narrow.as<std::int32_t>())};
    }

  private:
    struct Operand {
        Oid type;
        Datum value;
    };

    /// Returns the name of the collation in the tag, or an empty string.
    static std::string_view remove_tag(Oid type, Datum& value) {
        if (!type_info(type).collation) return {};
        const TaggedValue tagged = read_collation_tag(type, value.as<std::string_view>());
        value = Datum::of(tagged.value);
        return tagged.collation;
    }

    Result<const ScalarFunction*> find_member(Oid of, bool is_function, int number) {
        const Catalog& catalog = *TRY(retained_catalog());
        const auto chosen = operator_class_by_oid(of, catalog);
        if (!chosen)
            return error(SqlState::kUndefinedObject, "operator class with OID {} does not exist",
                         of);
        const OperatorSpec* op = is_function ? nullptr : class_operator(*chosen, number, catalog);
        const Oid oid = is_function ? class_member(*chosen, true, number, catalog)
                        : op        ? op->function
                                    : kInvalidOid;
        if (const ScalarFunction* function = catalog.function(oid)) return function;
        return error(SqlState::kUndefinedFunction,
                     "operator class \"{}\" of access method {} is missing {} {} for type {}",
                     chosen->name, chosen->method, is_function ? "support function" : "operator",
                     number, format_type({chosen->type}));
    }

    /// REQUIRES: `result` is a type of fixed width.
    Result<Datum> call(const ScalarFunction* function, std::initializer_list<Operand> values,
                       Oid result, const Collation* collation) {
        TRY(session_.eval().check_interrupts());
        const Catalog& catalog = *TRY(retained_catalog());
        const Signature& signature = function->signature;
        const Oid type = values.begin()->type;
        const auto fits = [&](const Operand& operand, Oid declared) {
            return is_class_operand(operand.type, declared, catalog);
        };
        if (!std::equal(values.begin(), values.end(), signature.arguments.begin(),
                        signature.arguments.end(), fits) ||
            signature.result != result || signature.returns_set)
            return error(SqlState::kUndefinedFunction,
                         "function {} has the wrong signature for an operator class of type {}",
                         signature.name, format_type({type}));
        Oid role = session_.current_role();
        if (const Routine* routine = function->routine;
            routine && !authority_of(session_).owns(routine->descriptor.owner, role))
            role = routine->descriptor.owner;
        const ScopedRoleSwitch restricted(role, session_, kRestrictedOperation,
                                          ScopedRoleSwitch::SearchPath::kKept);
        TRY(restricted.use_safe_search_path());
        std::vector<Vector> operands;
        for (const Operand& each : values)
            operands
                .emplace_back(
                    each.type == type ? support_operand_type(*function, type) : Type{each.type}, 1)
                .set(0, each.value);
        Vector out({result}, 1);
        TRY(call_support_function(*function, support_key_rule(type, collation, catalog),
                                  session_.eval(), operands, 1, out));
        if (out.is_null(0))
            return error(SqlState::kNullValueNotAllowed,
                         "function {} of an operator class returned NULL", signature.name);
        return out.at(0);
    }

    /// The function can make the session load a newer catalog while a binder, which is parsing a literal, uses this one.
    Result<const Catalog*> retained_catalog() {
        // Parameters are decoded before their statement begins.
        TRY(transaction_.check_not_failed());
        TRY(transaction_.ensure());
        const std::int64_t now = session_.eval().transaction_time();
        if (std::exchange(transaction_time_, now) != now) catalogs_.clear();
        return catalogs_.insert(session_.catalog_state().current()).first->get();
    }

    SessionContext& session_;
    SessionTransaction& transaction_;
    std::int64_t transaction_time_ = 0;
    std::set<CatalogPtr> catalogs_;
};

}  // namespace

std::shared_ptr<ClassCalls> make_class_calls(SessionContext& session,
                                             SessionTransaction& transaction) {
    return std::make_shared<SessionClassCalls>(session, transaction);
}

}  // namespace aerolith
