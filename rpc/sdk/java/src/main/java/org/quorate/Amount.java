package org.quorate;

import java.math.*;

/** An exact amount of one asset, in its smallest unit. Its text is for display, and names the symbol and the issuer. */
public record Amount(Asset asset, BigInteger units) {
    /** Returns the amount in whole coins. */
    public BigDecimal decimal() {
        return new BigDecimal(units, asset.decimals());
    }

    @Override
    public String toString() {
        return Core.offline(String.class, "show_amount", Json.of("asset", asset, "units", units.toString()));
    }
}
