import{a as r,b as m}from"./chunk-J4OS2PFB.js";import"./chunk-S4EDHN4N.js";import"./chunk-IV7NIKKH.js";export{m as Audit,r as search};
