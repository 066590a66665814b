#pragma once

namespace aerolith {

/// Notifies systemd that startup is complete, using the sd_notify(3) protocol. Does nothing if NOTIFY_SOCKET is not
/// set.
void notify_service_manager();

}  // namespace aerolith
