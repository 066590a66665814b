#pragma once

#include "catalog/exits.h"
#include "features/audit/session_audit.h"
#include "portal/portal.h"

// Audits reads, writes and calls. Each function must be called before the access, which must not happen if it fails.
namespace aerolith {

class CatalogView;
class SessionContext;

/// Records a query that is about to run.
Status audit_query(const Prepared& prepared, SessionContext& session, SessionAudit& audit);
/// Records accesses to relations. `nested` is the statement's text, if it is not the client's own statement.
Status audit_relations(std::span<const RelationAccess> accesses, CatalogView& session,
                       SessionAudit& audit, std::string_view nested = {});
/// Records a denial, with the first relation on which a privilege is missing.
void audit_denied_access(const Error& denial, std::span<const RelationAccess> accesses,
                         CatalogView& session, SessionAudit& audit);
/// Records values that are about to leave outside a query plan. A disclosure without a table stands for all the others.
Status audit_disclosures(std::span<const Disclosure> disclosures, SessionAudit& audit);
/// Records a call of a user-defined routine.
Status audit_call(Oid routine, CatalogView& session, SessionAudit& audit);
/// Records a command that can access any table without a query plan, if the session is audited at all.
Status audit_bulk_access(AuditClass kind, std::string_view command, SessionAudit& audit);
/// Returns whether the audit role has any privilege on the relation, its columns or its ancestors.
bool is_audited_relation(const RelationDescriptor& relation, const AuditSettings& settings,
                         const Catalog& catalog);

}  // namespace aerolith
