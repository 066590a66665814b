#pragma once

#include "parser/parser.h"
#include "session/run/statement_runner.h"

namespace aerolith {

class Backend;

/// Implements UtilityRunner: finds the handler of a statement, and surrounds it with the checks, hooks and retries that
/// all handlers share.
class UtilityDispatcher final : public UtilityRunner {
  public:
    explicit UtilityDispatcher(Backend& backend) : backend_(backend) {}

    Result<std::string> run(const RawStatement& raw, std::string_view text,
                            Client& client) override;
    void describe(const ast::Statement& statement,
                  Session::StatementDescription& description) override;
    Status define(const std::function<Status()>& work) override;
    /// Calls SessionHooks::after_definition() for a statement that is about to commit midway, such as CREATE INDEX
    /// CONCURRENTLY.
    Status record_step();

  private:
    Backend& backend_;
};

/// Converts a statement kind such as "CreateTable" to "CREATE TABLE".
std::string command_words(ast::StatementKind kind);

}  // namespace aerolith
