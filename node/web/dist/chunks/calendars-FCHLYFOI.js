import{b as r,c as m}from"./chunk-P2PUXDHD.js";import"./chunk-PKXD44A4.js";import"./chunk-IKM7RKI4.js";export{r as Calendars,m as closedWords};
