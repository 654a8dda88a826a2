package org.quorate;

import java.math.*;

/** An asset. Issuers can use the same symbol, so compare assets and not symbols. The issuer of the native asset is null. */
public record Asset(String id, String symbol, Address issuer, int decimals) {
    private static final int SCALE_MAX = 100;

    /** Returns an amount of whole coins, such as 5.25 euros. It is rejected if it would have to be rounded. */
    public Amount amount(BigDecimal value) {
        if (value.scale() < -SCALE_MAX || value.scale() > SCALE_MAX) {
            throw QuorateException.invalid("the scale of the amount " + value + " is out of range");
        }
        // With a point and without further zeros, the text is not ambiguous.
        BigDecimal exact = value.stripTrailingZeros();
        return amount(exact.setScale(Math.max(1, exact.scale())).toPlainString());
    }

    /** Parses text such as {@code 5.25}, {@code 5 EUR} or {@code 525 units}, and rejects ambiguous text. */
    public Amount amount(String text) {
        return units(Core.offline(BigInteger.class, "read_amount", Json.of("asset", this, "text", text)));
    }

    /** Returns an amount that is given in the asset's smallest unit. */
    public Amount units(BigInteger units) {
        return new Amount(this, units);
    }

    /** Returns the address of the ERC-20 token of a linked asset, for {@link Client#contract}. */
    public String tokenAddress() {
        return Core.offline(String.class, "asset_address", Json.of("id", id));
    }
}
