#include "session/feature.h"

#include "ddl/organizations/node_roles.h"
#include "session/instance_parts.h"

namespace aerolith {
namespace {

/// Ends a new session, of a client or a job, whose role is bound to another organization.
class OrganizationLogin final : public SessionHooks {
  public:
    explicit OrganizationLogin(Backend& session) : session_(session) {}

    Status start(bool) override {
        Instance::Parts& node = session_.parts();
        if (!node.storage->cluster()) return {};
        const CatalogPtr shared = TRY(node.catalog(kPostgresDatabase));
        const RoleDescriptor* role = shared->role(session_.process().role);
        return role ? check_role_organization(*role, *node.storage) : Status();
    }

  private:
    Backend& session_;
};

}  // namespace

Feature organizations_feature() {
    return {.session_hooks = make_session_hooks<OrganizationLogin, Backend>};
}

}  // namespace aerolith
