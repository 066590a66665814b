#include "session/routines/bound_comparator.h"
#include "catalog/class_members.h"
#include "ddl/access/authorize.h"
#include "ddl/access/scoped_role_switch.h"
#include "session/backend/backend.h"
#include "types/text/collation.h"

namespace aerolith {
namespace {

class SessionBoundComparator {
  public:
    explicit SessionBoundComparator(Backend& session) : session_(session) {}

    Result<int> operator()(Oid range, Datum left, Datum right) {
        // Parameters are decoded before their statement begins.
        SessionTransaction& transaction = session_.transaction_state();
        if (transaction.state() == TransactionState::kFailed)
            return Error(
                SqlState::kInFailedSqlTransaction,
                "current transaction is aborted, commands ignored until end of transaction block");
        TRY(transaction.ensure());
        const Catalog& catalog = retained_catalog();
        const TypePtr type = catalog.types().find(range);
        const auto chosen =
            type ? catalog.objects<OperatorClassDescriptor>().find(type->range->operator_class)
                 : nullptr;
        const ScalarFunction* function =
            chosen ? catalog.function(class_member(*chosen, true, 1, catalog)) : nullptr;
        if (!function || function->signature.arguments != std::vector{chosen->type, chosen->type})
            return error(SqlState::kUndefinedFunction,
                         "could not identify a comparison function for type {}",
                         format_type({range}));
        Oid role = session_.current_role();
        if (const Routine* routine = function->routine) {
            if (!authority_of(session_).owns(routine->descriptor.owner, role))
                role = routine->descriptor.owner;
            const Collation* collation = find_collation(type->collation);
            if (collation && type_info(chosen->type).collation && !routine->native &&
                !routine->descriptor.standard_body)
                function = &routine->with_collation(*collation).scalar;
        }
        const ScopedRoleSwitch restricted(role, session_, kRestrictedOperation,
                                          ScopedRoleSwitch::SearchPath::kKept);
        TRY(restricted.use_safe_search_path());
        Vector operands[] = {Vector({chosen->type}, 1), Vector({chosen->type}, 1)};
        operands[0].set(0, left);
        operands[1].set(0, right);
        Vector order({type_oid::kInt4}, 1);
        TRY(call_function(*function, session_.eval(), operands, 1, order));
        if (order.is_null(0))
            return error(SqlState::kNullValueNotAllowed, "comparison function {} returned NULL",
                         function->signature.name);
        return order.at(0).as<std::int32_t>();
    }

  private:
    /// The function can make the session load a newer catalog while a binder, which is parsing a literal, uses this one.
    const Catalog& retained_catalog() {
        const std::int64_t now = session_.eval().transaction_time();
        if (std::exchange(transaction_time_, now) != now) catalogs_.clear();
        return **catalogs_.insert(session_.catalog_state().current()).first;
    }

    Backend& session_;
    std::int64_t transaction_time_ = 0;
    std::set<CatalogPtr> catalogs_;
};

}  // namespace

std::shared_ptr<BoundComparator> make_bound_comparator(Backend& session) {
    return std::make_shared<BoundComparator>(SessionBoundComparator(session));
}

}  // namespace aerolith
