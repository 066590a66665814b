#include "features/subscriptions/sequence_copy.h"

#include "ddl/access/authorize.h"
#include "ddl/access/scoped_role_switch.h"
#include "features/subscriptions/worker_session.h"

namespace aerolith {
namespace {

Result<RelationPtr> find_local_sequence(const Publisher::Sequence& published,
                                        const Catalog& catalog) {
    const auto& [schema, name] = published.name;
    const SchemaDescriptor* place = catalog.find_schema(schema);
    RelationPtr local = place ? catalog.find_relation(place->oid, name) : nullptr;
    if (!local || !local->sequence || local->temporary)
        return error(SqlState::kUndefinedTable, "sequence \"{}.{}\" does not exist", schema, name)
            .hint("Create the published sequences on the subscriber.");
    const SequenceDescriptor& own = *local->sequence;
    if (published.definition == fmt::format("{} {} {} {} {} {}", own.type.oid, own.start,
                                            own.increment, own.minimum, own.maximum, own.cycle))
        return local;
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "sequence \"{}.{}\" has a different definition on the publisher", schema, name)
        .hint(
            "Use ALTER SEQUENCE to give both the same type, start, increment, limits and cycling.");
}

}  // namespace

Result<SequenceCopy> SequenceCopy::fetch(Publisher& publisher,
                                         const SubscriptionRecord& subscription,
                                         SessionContext& session) {
    SequenceCopy copy;
    for (const Publisher::Sequence& published : TRY(publisher.sequences())) {
        const RelationPtr local = TRY(find_local_sequence(published, session.catalog()));
        const AccessChecker access = authority_of(session);
        const Oid role = applying_role(subscription, *local);
        if (!access.may_become(subscription.owner, role))
            return error(SqlState::kInsufficientPrivilege, "role \"{}\" cannot SET ROLE to \"{}\"",
                         session.eval().role_name(subscription.owner),
                         session.eval().role_name(role));
        if (!(access.on(role, *local) & privilege::kUpdate)) return permission_denied(*local);
        copy.entries_.push_back({local->oid, role, published.last_value, published.is_called});
    }
    return copy;
}

Status SequenceCopy::apply(SessionContext& session) const {
    for (const Entry& entry : entries_) {
        TRY(session.cancel_token().check());
        const ScopedRoleSwitch applying(entry.role, session);
        TRY(session.eval().setval(entry.sequence, entry.last_value, entry.is_called));
    }
    return {};
}

}  // namespace aerolith
