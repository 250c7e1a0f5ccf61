import{b as r,c as m}from"./chunk-2BU2VVMK.js";import"./chunk-JYDHQZDR.js";import"./chunk-F6VXSKIC.js";export{r as Calendars,m as closedWords};
