#pragma once

#include "api/console/login_tickets.h"
#include "api/http/http_server.h"

namespace aerolith::api {

/// Serves the web console: its files, its login, and SQL with the rights of the role that has logged in. The files need
/// no login. See README.md for the protocol.
class Console {
  public:
    /// Adds the routes "/" and "/console" to `site`, whose server must have one loop and must not have started.
    explicit Console(HttpSite& site);
    /// REQUIRES: the server is idle.
    ~Console();

    /// Starts accepting logins, which fail with 57P03 until then. `instance` and `wire` must outlive the console.
    /// `settings` are the defaults of its sessions, and `loop` is that of the server.
    void open(Instance& instance, const WireShared& wire, NamedValues settings, IoThread& loop);

  private:
    Status handle(Exchange& exchange);
    Status log_in(Exchange& exchange);
    Status run_sql(Exchange& exchange, std::string_view ticket);

    HttpSite& site_;
    ApiOptions options_;
    std::optional<Gateway> gateway_;
    LoginTickets tickets_;
};

/// Returns the content of a file of page/ or of a library, or an empty string if there is none. Embed.cmake defines it.
std::string_view embedded_console_file(std::string_view name);

}  // namespace aerolith::api
