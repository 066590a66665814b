#include "wire/net/direct_tls.h"

namespace aerolith {

IoResult DirectTls::read(Transport& transport, const WireShared& shared, std::span<char> into) {
    if (!transport.tls()) {
        // No valid length of a startup packet begins with this byte.
        constexpr char kTlsHandshakeRecord = 0x16;
        char first = 0;
        if (const IoResult peeked = transport.peek(first); peeked.status != IoStatus::kDone)
            return peeked;
        is_decided_ = first != kTlsHandshakeRecord || !shared.tls();
        if (is_decided_) return transport.read(into);
        transport.start_tls(shared.tls(), kAlpnProtocol);
    }
    const IoResult result = transport.read(into);
    is_decided_ = transport.tls()->handshake_done();
    if (!is_decided_ || transport.tls()->has_selected_protocol()) return result;
    // ALPN keeps a client of another protocol from being redirected to this port.
    shared.log(
        Severity::kLog,
        "received direct SSL connection request without ALPN protocol negotiation extension");
    return {IoStatus::kClosed};
}

}  // namespace aerolith
