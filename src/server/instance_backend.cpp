#include "server/instance_backend.h"

#include "session/instance.h"

namespace aerolith {

Result<std::optional<RoleCredentials>> InstanceBackend::credentials(const SessionOptions& asked) {
    auto found = TRY(instance_.credentials(asked));
    if (!found) return std::optional<RoleCredentials>();
    return std::optional(
        RoleCredentials{found->password_verifier, found->can_login, found->superuser});
}

Result<std::unique_ptr<Session>> InstanceBackend::start_session(SessionOptions options,
                                                                FiberExecutor& executor) {
    options.settings.insert(options.settings.begin(), defaults_.begin(), defaults_.end());
    return instance_.start_session(std::move(options), executor);
}

void InstanceBackend::cancel(std::int32_t process_id, std::int32_t cancel_key) {
    instance_.cancel(process_id, cancel_key);
}

Status InstanceBackend::admit(const SessionOptions& asked, Status authenticated) {
    return instance_.admit_login(asked, std::move(authenticated));
}

}  // namespace aerolith
