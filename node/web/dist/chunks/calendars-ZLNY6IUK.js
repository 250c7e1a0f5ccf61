import{b as r,c as m}from"./chunk-3NCQSCEJ.js";import"./chunk-SKQQCPIZ.js";import"./chunk-CMXMOFOH.js";export{r as Calendars,m as closedWords};
