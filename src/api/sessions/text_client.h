#pragma once

#include "api/sessions/sql_session.h"
#include "portal/client.h"

namespace aerolith::api {

/// Receives the responses of a session, and passes rows in text format to a handler. Rejects COPY to or from the client.
class TextClient : public Client {
  public:
    explicit TextClient(SqlSession& session) : session_(session) {}

    const RowHandler* each_row = nullptr;
    std::uint64_t row_count = 0;  ///< from the last command tag

    Status describe_rows(std::span<const ResultField>, std::span<const ValueFormat>) override {
        return {};
    }
    Status send_rows(const Chunk& rows, std::span<const ValueFormat>) override;
    Status complete(std::string_view tag) override;
    Status empty_query() override { return {}; }
    void notice(const Diagnostic&) override {}
    void parameter_status(std::string_view, std::string_view) override {}
    Status begin_copy_in(bool, std::size_t) override {
        return not_supported("COPY FROM STDIN over HTTP");
    }
    Result<std::optional<std::string_view>> read_copy_data() override { return std::nullopt; }
    Status begin_copy_out(bool, std::size_t) override {
        return not_supported("COPY TO STDOUT over HTTP");
    }
    Status send_copy_data(std::string_view) override { return {}; }
    Status end_copy_out() override { return {}; }

    /// Returns whether the statement's error came from the handler.
    bool has_handler_failed() const { return has_handler_failed_; }

  private:
    Status print_rows(const Chunk& rows);

    SqlSession& session_;
    bool has_handler_failed_ = false;
};

}  // namespace aerolith::api
