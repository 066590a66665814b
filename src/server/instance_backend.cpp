#include "server/instance_backend.h"

#include "api/auth/oauth_validator.h"
#include "api/auth/role_access.h"
#include "server/cancel_requests.h"
#include "server/drain.h"
#include "server/log.h"
#include "session/instance_parts.h"
#include "session/settings/setting_files.h"

namespace aerolith {

Result<MembershipTest> local_memberships(Instance& instance, std::string user) {
    CatalogPtr catalog = TRY(instance.parts().catalog(kPostgresDatabase));
    return MembershipTest(
        [catalog = std::move(catalog), user = std::move(user)](std::string_view group) {
            return api::belongs_to_group(*catalog, user, group);
        });
}

InstanceBackend::InstanceBackend(Instance& instance,
                                 std::vector<std::pair<std::string, std::string>> defaults)
    : instance_(instance),
      defaults_(std::move(defaults)),
      oauth_validator_(api::make_oauth_validator(write_connection_log)) {}

std::string InstanceBackend::kerberos_key_file() {
    return instance_.parts().setting_files->value("krb_server_keyfile");
}

Result<std::optional<std::string>> InstanceBackend::password_verifier(const SessionOptions& asked) {
    return instance_.password_verifier(asked);
}

Result<MembershipTest> InstanceBackend::memberships(const SessionOptions& asked) {
    TRY(instance_.parts().await_roles(asked));
    return local_memberships(instance_, asked.user);
}

Result<std::unique_ptr<Session>> InstanceBackend::start_session(SessionOptions options,
                                                                FiberExecutor& executor) {
    options.settings.insert(options.settings.begin(), defaults_.begin(), defaults_.end());
    return instance_.start_session(std::move(options), executor);
}

std::shared_ptr<const std::string> InstanceBackend::issue_long_cancel_key(std::int32_t process_id) {
    return instance_.parts().feature<CancelRequests>().issue_long_key(process_id);
}

void InstanceBackend::cancel(std::int32_t process_id, std::string_view cancel_key) {
    instance_.parts().feature<CancelRequests>().cancel(process_id, cancel_key);
}

Status InstanceBackend::admit(const SessionOptions& asked, Status authenticated) {
    return instance_.admit_login(asked, std::move(authenticated));
}

Status InstanceBackend::check_may_stay(std::int32_t process_id) {
    return Drain::check_may_stay(instance_.parts(), process_id);
}

}  // namespace aerolith
