#pragma once

#include "api/core/sql_session.h"
#include "portal/client.h"

namespace aerolith::api {

class PooledSession;

/// Receives the responses of a session, and passes rows in text format and COPY data to the handlers that are set.
class TextClient : public Client {
  public:
    explicit TextClient(PooledSession& session) : session_(session) {}

    const RowHandler* each_row = nullptr;
    const ByteSource* copy_source = nullptr;
    const ByteSink* copy_sink = nullptr;
    std::uint64_t row_count = 0;  ///< from the last command tag

    Status describe_rows(std::span<const ResultField>, std::span<const ValueFormat>) override {
        return {};
    }
    Status send_rows(const Chunk& rows, std::span<const ValueFormat>) override;
    Status complete(std::string_view tag) override;
    Status empty_query() override { return {}; }
    void notice(const Diagnostic&) override {}
    void parameter_status(std::string_view, std::string_view) override {}
    Status begin_copy_in(bool, std::size_t) override;
    Result<std::optional<std::string_view>> read_copy_data() override;
    Status begin_copy_out(bool, std::size_t) override;
    Status send_copy_data(std::string_view data) override;
    Status end_copy_out() override { return {}; }

    /// Returns whether the statement's error came from a handler.
    bool has_handler_failed() const { return has_handler_failed_; }

  private:
    template <class Call>
    auto call_handler(const Call& call);
    Status print_rows(const Chunk& rows);

    PooledSession& session_;
    bool has_handler_failed_ = false;
};

}  // namespace aerolith::api
