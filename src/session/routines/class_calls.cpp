#include "session/routines/class_calls.h"
#include "catalog/class_members.h"
#include "ddl/access/authorize.h"
#include "ddl/access/scoped_role_switch.h"
#include "session/backend/backend.h"
#include "types/text/collation.h"
#include "types/user_defined/user_defined_type.h"
#include "types/user_defined/value_order.h"

namespace aerolith {
namespace {

class SessionClassCalls final : public ClassCalls {
  public:
    explicit SessionClassCalls(Backend& session) : session_(session) {}

    Oid default_class(Oid type, ClassMethod method) override {
        const CatalogPtr& catalog = session_.catalog_state().current();
        if (!catalog) return kInvalidOid;
        for (const auto& [oid, each] : catalog->objects<OperatorClassDescriptor>())
            if (each->is_default && each->type == type &&
                each->method == (method == ClassMethod::kHash ? "hash" : "btree"))
                return oid;
        return kInvalidOid;
    }

    Result<int> compare(Oid btree_class, const Collation* collation, Datum left,
                        Datum right) override {
        return call_comparison(TRY(find_member(btree_class, true, 1)), collation, left, right);
    }

    Result<int> compare_bounds(Oid range, Datum left, Datum right) override {
        const TypePtr type = TRY(retained_catalog())->types().find(range);
        if (!type) return no_comparison_for(range, false);
        if (!type->range->operator_class)
            return ValueOrder(type->range->subtype).compare(left, right);
        Member member = TRY(find_member(type->range->operator_class, true, 1));
        if (type_info(member.type).kind == 'p')
            member.operand = base_type({type->range->subtype}).oid;
        return call_comparison(member, find_collation(type->collation), left, right);
    }

    Result<bool> equals(Oid hash_class, Datum left, Datum right) override {
        const Member member = TRY(find_member(hash_class, false, 1));
        return TRY(call(member, {member.type, member.type}, {left, right}, type_oid::kBool))
            .as<bool>();
    }

    Result<std::uint64_t> hash(Oid hash_class, Datum value,
                               std::optional<std::int64_t> seed) override {
        const Member member = TRY(find_member(hash_class, true, seed ? 2 : 1));
        if (seed)
            return static_cast<std::uint64_t>(TRY(call(member, {member.type, type_oid::kInt8},
                                                       {value, Datum::of(*seed)}, type_oid::kInt8))
                                                  .as<std::int64_t>());
        const Datum narrow = TRY(call(member, {member.type}, {value}, type_oid::kInt4));
        return std::uint64_t{static_cast<std::uint32_t>(narrow.as<std::int32_t>())};
    }

  private:
    struct Member {
        const ScalarFunction* function;
        Oid type;     // of the class
        Oid operand;  // the type of the values, which differs if the class is polymorphic
    };

    Result<int> call_comparison(const Member& member, const Collation* collation, Datum left,
                                Datum right) {
        return TRY(call(member, {member.type, member.type}, {left, right}, type_oid::kInt4,
                        collation))
            .as<std::int32_t>();
    }

    Result<Member> find_member(Oid of, bool is_function, int number) {
        const Catalog& catalog = *TRY(retained_catalog());
        const auto chosen = catalog.objects<OperatorClassDescriptor>().find(of);
        if (!chosen)
            return error(SqlState::kUndefinedObject, "operator class with OID {} does not exist",
                         of);
        const OperatorSpec* op = is_function ? nullptr : class_operator(*chosen, number, catalog);
        const Oid oid = is_function ? class_member(*chosen, true, number, catalog)
                        : op        ? op->function
                                    : kInvalidOid;
        if (const ScalarFunction* function = catalog.function(oid))
            return Member{function, chosen->type, chosen->type};
        return error(SqlState::kUndefinedFunction,
                     "operator class \"{}\" of access method {} is missing {} {} for type {}",
                     chosen->name, chosen->method, is_function ? "support function" : "operator",
                     number, format_type({chosen->type}));
    }

    /// REQUIRES: `result` is a type of fixed width.
    Result<Datum> call(const Member& member, const std::vector<Oid>& types,
                       std::initializer_list<Datum> values, Oid result,
                       const Collation* collation = nullptr) {
        TRY(session_.eval().check_interrupts());
        const ScalarFunction* function = member.function;
        const Signature& signature = function->signature;
        if (signature.arguments != types || signature.result != result || signature.returns_set)
            return error(SqlState::kUndefinedFunction,
                         "function {} has the wrong signature for an operator class of type {}",
                         signature.name, format_type({member.type}));
        Oid role = session_.current_role();
        if (const Routine* routine = function->routine) {
            if (!authority_of(session_).owns(routine->descriptor.owner, role))
                role = routine->descriptor.owner;
            if (collation && type_info(member.operand).collation && !routine->native &&
                !routine->descriptor.standard_body)
                function = &routine->with_collation(*collation).scalar;
        }
        const ScopedRoleSwitch restricted(role, session_, kRestrictedOperation,
                                          ScopedRoleSwitch::SearchPath::kKept);
        TRY(restricted.use_safe_search_path());
        std::vector<Vector> operands;
        for (const Datum value : values) {
            const Oid declared = types[operands.size()];
            operands.emplace_back(Type{declared == member.type ? member.operand : declared}, 1)
                .set(0, value);
        }
        Vector out({result}, 1);
        TRY(call_function(*function, session_.eval(), operands, 1, out));
        if (out.is_null(0))
            return error(SqlState::kNullValueNotAllowed,
                         "function {} of an operator class returned NULL", signature.name);
        return out.at(0);
    }

    /// The function can make the session load a newer catalog while a binder, which is parsing a literal, uses this one.
    Result<const Catalog*> retained_catalog() {
        // Parameters are decoded before their statement begins.
        SessionTransaction& transaction = session_.transaction_state();
        if (transaction.state() == TransactionState::kFailed)
            return Error(
                SqlState::kInFailedSqlTransaction,
                "current transaction is aborted, commands ignored until end of transaction block");
        TRY(transaction.ensure());
        const std::int64_t now = session_.eval().transaction_time();
        if (std::exchange(transaction_time_, now) != now) catalogs_.clear();
        return catalogs_.insert(session_.catalog_state().current()).first->get();
    }

    Backend& session_;
    std::int64_t transaction_time_ = 0;
    std::set<CatalogPtr> catalogs_;
};

}  // namespace

std::shared_ptr<ClassCalls> make_class_calls(Backend& session) {
    return std::make_shared<SessionClassCalls>(session);
}

}  // namespace aerolith
