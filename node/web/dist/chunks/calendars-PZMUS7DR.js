import{b as r,c as m}from"./chunk-TW7L5GQZ.js";import"./chunk-XMRPDUOY.js";import"./chunk-2JIKSIXO.js";export{r as Calendars,m as closedWords};
