#pragma once

namespace aerolith {

/// The settings tcp_keepalives_idle, _interval, _count and tcp_user_timeout. Zero selects the system's default.
struct TcpSettings {
    int idle_seconds = 0, interval_seconds = 0, probes = 0, user_timeout_ms = 0;

    bool operator==(const TcpSettings&) const = default;
};

}  // namespace aerolith
