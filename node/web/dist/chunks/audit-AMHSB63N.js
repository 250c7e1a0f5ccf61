import{a as r,b as m}from"./chunk-KVIVY2X2.js";import"./chunk-GQ7CRWN7.js";import"./chunk-HZJZHQUJ.js";import"./chunk-FRKYQ5XT.js";export{m as Audit,r as search};
