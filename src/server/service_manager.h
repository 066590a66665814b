#pragma once

namespace aerolith {

/// Tells systemd, if it has started the process, that the start is over: the protocol of sd_notify(3).
void notify_service_manager();

}  // namespace aerolith
